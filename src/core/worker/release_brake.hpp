#pragma once
/// \file
/// Lowers the number of jobs that a worker runs at once while they keep losing the database. Their
/// number may be the cause, as when they hold all connections of a pooler.
///
/// Trouble halves the limit. Each completed job then raises it by one, and each `calm` without
/// trouble doubles it, so a real outage slows nothing for long. If the jobs shut out the worker's
/// own heartbeats again, the limit stays down for a time that doubles with each repetition.

#include <cstddef>
#include <optional>

#include <postrider/clock.hpp>
#include <postrider/ids.hpp>
#include <postrider/worker_values.hpp>

namespace postrider::core {

class ReleaseBrake {
 public:
  static constexpr milliseconds longest_hold = std::chrono::hours(1);

  ReleaseBrake(const WorkerOptions& options, std::size_t slots);

  [[nodiscard]] std::size_t limit() const noexcept { return limit_; }

  /// A job has lost the database several times in a row. `running` includes it. One such job alone
  /// slows no others. Returns true if the limit was lowered.
  bool on_repeated_release(const DeliveryId& job, Instant started_at, std::size_t running,
                           Instant now);
  /// Heartbeats have failed for so long that the worker stops its `running` jobs.
  void on_cut_off(std::size_t running, Instant now);
  /// A heartbeat has succeeded. If that is soon after the jobs were stopped, they were probably in
  /// its way. Returns true if the limit was lowered.
  bool on_heartbeat(Instant now);
  void on_completed(Instant now);

  void advance(Instant now);
  /// When `advance` next raises the limit.
  [[nodiscard]] std::optional<Instant> next_rise() const;

 private:
  bool halve(std::size_t running, Instant now);

  std::size_t slots_;
  milliseconds calm_;
  milliseconds soon_;
  std::size_t limit_;
  Instant lowered_at_ = Instant::min();
  Instant held_until_ = Instant::min();
  Instant rises_at_{};
  std::optional<DeliveryId> released_;  // the first one since a job has completed
  std::size_t stopped_ = 0;             // by the cut-off that still lasts
  Instant stopped_at_{};
  milliseconds next_hold_{0};
};

}  // namespace postrider::core
