#pragma once
/// \file
/// Tracks since when the job reaper has reached the database without interruption.
///
/// While the database is away, workers can neither send heartbeats nor record results. Missing
/// heartbeats and results therefore count only after the database has been back for `dead_after`.

#include <optional>

#include <postrider/clock.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

class DatabaseWatch {
 public:
  DatabaseWatch(milliseconds dead_after, milliseconds period);

  /// Starts a run of the reaper. A `continuous` run trusts only what it observes. A single pass has
  /// no time to observe, so it trusts a server that has been running for `dead_after`.
  void begin(bool continuous, Instant now);
  void on_answer(const LostBatch& batch, Instant now);
  void on_failure();

  /// Returns the cutoffs for a call that is made now. They derive from the previous answer, so they
  /// stay valid if the database stalls and executes the call much later.
  [[nodiscard]] LostCutoffs cutoffs(Instant now) const;
  /// False until the database has told its time. Until then the cutoffs exclude everything.
  [[nodiscard]] bool knows_time() const noexcept { return answered_at_.has_value(); }
  /// The polling interval, which is short enough to notice every outage that matters. It is longer
  /// while no job runs, and while the reaper stands by.
  [[nodiscard]] milliseconds period() const noexcept {
    return stands_by_ || idle_answers_ == resting_periods ? resting_period_ : period_;
  }
  void stand_by(bool stands_by) noexcept { stands_by_ = stands_by; }

 private:
  static constexpr int resting_periods = 5;

  const milliseconds dead_after_;
  const milliseconds period_;
  const milliseconds resting_period_;
  int idle_answers_ = 0;  // in a row
  bool stands_by_ = false;
  bool continuous_ = false;
  bool interrupted_ = false;         // the next answer starts a new stretch
  std::optional<Instant> begun_at_;  // of a continuous run, until its first answer or failure
  Timestamp reachable_since_{};
  Timestamp dispatches_watched_since_{};
  std::optional<Timestamp> answered_at_;  // by the database's clock
  Instant received_at_{};                 // the same answer by our clock
};

}  // namespace postrider::core
