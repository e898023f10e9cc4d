#pragma once
/// \file
/// How far a worker is on its way from its start to its end.
///
///   idle ─▶ running ─▶ quiet ──(grace)──▶ stopping ──(hard_grace)──▶ killing ─▶ done
///
/// Invariant: the phase never goes back, and each phase of a shutdown has a deadline. Only a
/// store that leaves a worker of many can *linger* in `quiet`, while its attempts run.

#include <cstdint>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/worker_values.hpp>

#include "base/assert.hpp"

namespace postrider::core {

class WorkerPhase {
 public:
  enum Name : std::uint8_t { idle, running, quiet, stopping, killing, done };
  /// How long killed attempts may take to be gone before they are given up.
  static constexpr milliseconds kill_timeout{5000};

  WorkerPhase(const WorkerOptions& options, bool can_kill)
      : grace_(options.grace), hard_grace_(options.hard_grace), can_kill_(can_kill) {}

  void enter(Name next, Instant now) {
    POSTRIDER_ASSERT(next > name_);
    name_ = next;
    lingers_ = false;
    if (next == quiet) {
      begin_grace(now);
    } else if (next == stopping) {
      record_until_ = deadline_ = now + hard_grace_;
    } else if (next == killing) {
      // Another worker may start a job as soon as it is released, so those that are killed have to
      // be gone first. What cannot be killed is not waited for.
      deadline_ = can_kill_ ? now + kill_timeout : now;
    }
  }

  /// The grace period begins again when the lingering ends. Requires: the phase is `quiet`.
  void set_lingering(bool lingers, Instant now) {
    if (lingers) record_until_ = Instant::max();
    if (std::exchange(lingers_, lingers) && !lingers) begin_grace(now);
  }

  [[nodiscard]] bool lingers() const { return lingers_; }
  [[nodiscard]] bool is(Name name) const { return name_ == name; }
  [[nodiscard]] bool shuts_down() const { return name_ > running; }
  [[nodiscard]] Instant deadline() const { return deadline_; }
  [[nodiscard]] bool abandons_attempts(Instant now) const {
    return is(killing) && now >= deadline_;
  }
  /// A failure to record from this time on is the last one.
  [[nodiscard]] Instant record_until() const { return record_until_; }

 private:
  void begin_grace(Instant now) {
    deadline_ = now + grace_;
    record_until_ = deadline_ + hard_grace_;
  }

  milliseconds grace_;
  milliseconds hard_grace_;
  bool can_kill_;
  Name name_ = idle;
  bool lingers_ = false;
  Instant deadline_ = Instant::max();
  Instant record_until_ = Instant::max();
};

}  // namespace postrider::core
