#pragma once
/// \file
/// Tells whether the process that runs the handlers can still do work. It cannot while it does not
/// answer, or while *stuck* attempts hold all that some job needs. Those have ignored the request
/// to stop and cannot be killed.

#include <cstddef>
#include <optional>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/worker_values.hpp>

namespace postrider::core {

class HandlerWatch {
 public:
  /// `restarts` says that stopping the worker also ends the handlers' process.
  HandlerWatch(const WorkerOptions& options, std::size_t slots, bool restarts);

  void on_responsive(bool responsive, Instant now);
  void on_stuck() { ++stuck_; }
  void on_stuck_ended() {
    --stuck_;
    queue_is_stuck_ = false;
  }
  /// Stuck attempts hold a queue's limit, a subscriber's share, or the connections or threads for
  /// which jobs wait.
  void on_queue_stuck() { queue_is_stuck_ = true; }

  [[nodiscard]] bool responsive() const { return !silent_since_; }
  [[nodiscard]] std::optional<Instant> silent_since() const { return silent_since_; }
  [[nodiscard]] std::size_t stuck() const { return stuck_; }
  [[nodiscard]] bool restarts() const { return restarts_; }
  /// The process has been silent for long enough to tell an operator. Shorter pauses are normal
  /// for a handler that computes.
  [[nodiscard]] bool is_frozen(Instant now) const;
  [[nodiscard]] bool is_blocked(Instant now) const { return stuck_ >= slots_ || is_frozen(now); }
  /// Returns the new value of `is_frozen` if it has changed since the last call.
  [[nodiscard]] std::optional<bool> take_change(Instant now);

  /// Whether only a restart of the process can end the `running` attempts.
  [[nodiscard]] bool is_hopeless(std::size_t running, Instant now) const;
  /// The error with which the worker has to stop, so that its supervisor restarts it.
  [[nodiscard]] std::optional<Error> reason_to_restart(std::size_t running, Instant now) const;
  /// The next time at which one of these answers changes by itself.
  [[nodiscard]] std::optional<Instant> next_change(Instant now) const;

 private:
  [[nodiscard]] bool is_silent_for(milliseconds time, Instant now) const;

  milliseconds report_after_;
  milliseconds kill_grace_;
  std::size_t slots_;
  bool restarts_;
  std::size_t stuck_ = 0;
  bool queue_is_stuck_ = false;
  std::optional<Instant> silent_since_;
  bool told_frozen_ = false;
};

}  // namespace postrider::core
