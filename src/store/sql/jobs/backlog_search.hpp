#pragma once
/// \file
/// Finds the jobs that may start in and behind a backlog of blocked ones; see serial_backlog.hpp.
///
/// The walk through the keys of turn_finder.hpp cannot do this alone. It sees a few keys in each
/// fetch, so among thousands of blocked or sleeping keys a new job would wait for a whole lap.

#include <cstddef>

#include "store/common/finders/serial_backlog.hpp"
#include "store/sql/jobs/lane_queries.hpp"

namespace postrider::store::jobs {

class BacklogSearch {
 public:
  struct Found {
    WaitingJobs jobs;  ///< by due time
    bool reached_end = false;
  };

  /// Reads on until it has `wanted` jobs. If it has fewer and has not reached the end, the next
  /// call gets further. `last_due_at` is the due time of the lane's last due job.
  Result<Found> find(LaneQueries& reads, std::size_t wanted, Timestamp last_due_at);

 private:
  SerialBacklog skipped_;
  JobPlace end_;  ///< of `skipped_`
  bool is_unfinished_ = false;
};

}  // namespace postrider::store::jobs
