#pragma once
/// \file
/// How many more jobs a worker may fetch. Its limit follows how its jobs fare; see
/// adaptive_concurrency.hpp and release_brake.hpp.
///
/// Invariant: it offers no slot that would take the running and the requested jobs above the limit,
/// or above twice the limit together with the results that are not recorded.

#include <algorithm>
#include <cstddef>

#include "core/worker/adaptive_concurrency.hpp"
#include "core/worker/current_step.hpp"
#include "core/worker/release_brake.hpp"

namespace postrider::core {

class FetchCapacity {
 public:
  /// Ownership: `step` is borrowed.
  FetchCapacity(CurrentStep& step, const WorkerOptions& options, std::size_t slots)
      : step_(step), concurrency_(options.base_concurrency, slots), brake_(options, slots) {}

  /// `occupied` leaves out the slots that are reserved for the open fetch.
  [[nodiscard]] std::size_t free(std::size_t occupied, std::size_t unrecorded) const;
  /// So many results may be collected without holding up a fetch.
  [[nodiscard]] std::size_t result_batch() const {
    return more_is_due_ || holds_keys_ ? 0 : limit();
  }
  [[nodiscard]] std::size_t reserved() const { return reserved_; }
  [[nodiscard]] bool more_is_due() const { return more_is_due_; }
  [[nodiscard]] bool is_raised() const { return concurrency_.is_raised(); }

  void on_fetch(std::size_t slots) { reserved_ = slots; }
  void on_fetched(const TaskBatch& batch);
  void on_fetch_failed() { reserved_ = 0; }
  /// `others` is the number of attempts that have begun and still run.
  void on_ended(const Job& job, Instant started_at, const AttemptEnd& end, std::size_t others);
  void on_slow_attempt() { concurrency_.reset(); }
  void on_cut_off(std::size_t running) { brake_.on_cut_off(running, step_.now()); }
  void on_heartbeat();
  void advance() { brake_.advance(step_.now()); }
  [[nodiscard]] Instant wake_at() const { return brake_.next_rise().value_or(Instant::max()); }

 private:
  [[nodiscard]] std::size_t limit() const { return std::min(concurrency_.limit(), brake_.limit()); }
  void log_slowed();

  CurrentStep& step_;
  AdaptiveConcurrency concurrency_;
  ReleaseBrake brake_;
  std::size_t reserved_ = 0;
  bool more_is_due_ = false;  // as the last fetch has said
  bool holds_keys_ = false;   // The last fetch that brought jobs had one with a serial key.
};

}  // namespace postrider::core
