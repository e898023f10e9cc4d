#pragma once
/// \file
/// How far a worker is on its way from its start to its end.
///
///   idle ─▶ running ─▶ quiet ──(grace)──▶ stopping ──(hard_grace)──▶ killing ─▶ done
///
/// Invariant: the phase never goes back, and each phase of a shutdown has a deadline.

#include <cstdint>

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
    if (next == quiet) {
      deadline_ = now + grace_;
      record_until_ = deadline_ + hard_grace_;
    } else if (next == stopping) {
      record_until_ = deadline_ = now + hard_grace_;
    } else if (next == killing) {
      // Another worker may start a job as soon as it is released, so those that are killed have to
      // be gone first. What cannot be killed is not waited for.
      deadline_ = can_kill_ ? now + kill_timeout : now;
    }
  }

  [[nodiscard]] bool is(Name name) const { return name_ == name; }
  [[nodiscard]] bool shuts_down() const { return name_ > running; }
  [[nodiscard]] Instant deadline() const { return deadline_; }
  [[nodiscard]] bool abandons_attempts(Instant now) const {
    return is(killing) && now >= deadline_;
  }
  /// A failure to record from this time on is the last one.
  [[nodiscard]] Instant record_until() const { return record_until_; }

 private:
  milliseconds grace_;
  milliseconds hard_grace_;
  bool can_kill_;
  Name name_ = idle;
  Instant deadline_ = Instant::max();
  Instant record_until_ = Instant::max();
};

}  // namespace postrider::core
