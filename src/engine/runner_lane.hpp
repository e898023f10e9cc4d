#pragma once
/// \file
/// Waits for attempts to end.

#include <atomic>
#include <cstddef>

#include <postrider/job_runner.hpp>

#include "base/bounded_queue.hpp"
#include "service/executor.hpp"

namespace postrider::engine {

/// Every attempt has one end, so there are never more reports than slots.
using RunnerReports = BoundedQueue<RunnerReport>;

/// Thread safety: `stop` by the coordinator only.
class RunnerLane {
 public:
  /// On shared threads, it polls only while attempts are open.
  /// Ownership: borrows both, which must outlive the lane.
  RunnerLane(JobRunner& runner, RunnerReports& reports, service::Threading threading);
  ~RunnerLane();
  RunnerLane(const RunnerLane&) = delete;
  RunnerLane& operator=(const RunnerLane&) = delete;

  /// Call it before each start of an attempt.
  void expect_report();
  /// Stops polling and leaves the runner as it is. Idempotent.
  void stop();

 private:
  milliseconds run();

  JobRunner& runner_;
  RunnerReports& reports_;
  std::atomic<bool> stopping_ = false;
  const bool always_polls_;
  std::atomic<std::size_t> expected_ = 0;
  service::Strand strand_;
};

}  // namespace postrider::engine
