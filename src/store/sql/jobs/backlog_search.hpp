#pragma once
/// \file
/// Finds the jobs that may start in and behind a backlog of blocked ones; see serial_backlog.hpp.
///
/// The walk through the keys of turn_finder.hpp cannot do this alone. It sees a few keys in each
/// fetch, so among thousands of blocked or sleeping keys a new job would wait for a whole lap.
///
/// Halted jobs and those that are passed over are skipped like blocked ones, but their keys are not
/// remembered. The backlog is read whole when the dead letters that halt keys have changed.
/// Each route or name that has been passed over keeps the place where its search has stopped.
/// While a long backlog is read again, new jobs are found behind the end that it had before.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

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
  class StartableJobs;

  using Places = std::map<std::string, JobPlace>;

  /// One reading of the lane from its front.
  struct Pass {
    SerialBacklog skipped;
    JobPlace end;          ///< of `skipped`
    Places routes_behind;  ///< the routes for which it ends earlier
    Places names_behind;   ///< the same for the names of jobs
    JobPlace counted;      ///< the farthest `end` so far
    bool is_unfinished = false;

    /// Returns whether it has reached the end of the lane.
    Result<bool> read_on(LaneQueries& reads, Timestamp last_due_at, StartableJobs& startable);
    [[nodiscard]] JobPlace earliest(const Places& behind,
                                    const std::vector<std::string>& passed) const;
    [[nodiscard]] JobPlace start_for(const LaneQueries& reads) const;
    void skip_to(const JobPlace& place, const LaneQueries& reads);
    void go_back(const JobPlace& place);
  };

  Result<void> begin_reading(LaneQueries& reads);

  Pass current_;
  std::optional<Pass> former_;         ///< until `current_` has reached the end
  std::optional<HaltChecksum> halts_;  ///< from before the last reading
};

}  // namespace postrider::store::jobs
