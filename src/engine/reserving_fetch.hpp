#pragma once
/// \file
/// One fetch of a worker with subscribers, from both the rows and the backlogs.
///
///   peek     Which subscribers have a backlog, and which rows compete with it?
///   rows     The other queues, and the rows' part of the subscribers' queues.
///   reserve  The owed jobs, in one transaction.
///   rows     Whatever slots are left.
///
/// A step that cannot bring anything is left out. Thread safety: one thread at a time.

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "core/worker/reservation_plan.hpp"
#include "engine/reserving_store.hpp"

namespace postrider::engine {

class ReservingFetch {
 public:
  /// Ownership: borrows all.
  ReservingFetch(JobStore& rows, BacklogStore& backlogs, ReservedJobs& reserved, const Clock& clock)
      : rows_(rows), backlogs_(backlogs), reserved_(reserved), clock_(clock) {}

  Result<TaskBatch> take(const std::vector<std::string>& routes, const TakeRequest& request,
                         Deadline deadline);

 private:
  /// A fetch so far.
  struct Progress {
    TakeRequest left;  ///< It asks for the slots and bytes that are still free.
    Deadline deadline;
    std::vector<BacklogPeek> peeks = {};
    TaskBatch batch = {};
    bool made_rows = false;

    void add(TaskBatch part);
    [[nodiscard]] const BacklogPeek* peek_of(const std::string& queue) const;
    [[nodiscard]] bool is_wanted(const BacklogPeek& peek) const;
  };

  Result<void> take_all(Progress& progress);
  /// Returns whether a limit has cut the batch.
  Result<bool> take_rows(Progress& progress, std::vector<QueueTake> queues);
  Result<void> return_intruders(const Progress& progress, TaskBatch& batch);
  Result<void> reserve(Progress& progress, const std::vector<std::string>& routes);
  void start_jobs(Progress& progress, const std::vector<BacklogFront>& fronts,
                  core::ReservationPlan& plan, const BacklogTransaction::Events& events);

  JobStore& rows_;
  BacklogStore& backlogs_;
  ReservedJobs& reserved_;
  const Clock& clock_;
  std::size_t turn_ = 0;
  std::size_t passed_jobs_ = 0;  ///< how many the last window needed beyond its part of the slots
  /// A slow database may not write a whole window in time. This falls then, and rises slowly.
  std::size_t window_limit_ = 1000;
};

}  // namespace postrider::engine
