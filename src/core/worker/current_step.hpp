#pragma once
/// \file
/// The time of a worker's current step, and the actions that its parts have asked for so far.
///
/// Invariant: actions leave in the order in which they were asked for. No part can read them, so
/// parts cannot talk to each other through this class.

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/worker/worker_steps.hpp"

namespace postrider::core {

class CurrentStep {
 public:
  explicit CurrentStep(std::string worker_name) : worker_name_(std::move(worker_name)) {}

  void begin(Instant now) { now_ = now; }
  [[nodiscard]] Instant now() const { return now_; }
  [[nodiscard]] std::vector<WorkerAction> finish() { return std::exchange(actions_, {}); }

  /// Actions are large, so their list should not have to grow.
  void expect(std::size_t actions) { actions_.reserve(actions_.size() + actions + calls_per_step); }
  template <class Action>
  void ask(Action&& action) {
    actions_.emplace_back(std::forward<Action>(action));
  }

  void log(NoticeKind kind, std::string detail, std::string_view code = {}) {
    log_about({}, kind, std::move(detail), code);
  }
  void log_about(Notice about, NoticeKind kind, std::string detail, std::string_view code = {}) {
    about.kind = kind;
    about.code = code;
    about.detail = std::move(detail);
    ask(worker_action::Notify{std::move(about)});
  }
  void log_recovery(NoticeKind kind) { log(kind, "worker " + worker_name_); }

 private:
  static constexpr std::size_t calls_per_step = 3;  // a fetch, a record and a heartbeat

  std::string worker_name_;
  Instant now_{};
  std::vector<WorkerAction> actions_;
};

}  // namespace postrider::core
