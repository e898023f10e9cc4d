#pragma once
/// \file
/// The first step of a fetch, and the only statement of one that finds nothing due.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "store/sql/jobs/fetch_plan.hpp"
#include "store/sql/jobs/fetch_session.hpp"

namespace postrider::store::jobs {

/// Returns a peek that has no lanes yet.
[[nodiscard]] QueuePeek begin_peek(const FetchRequest& request);
/// Adds a row of `fetch_peek`, or of PostgreSQL's `jobs_peek`.
void add_to_peek(const Query& row, const FetchRequest& request, QueuePeek& peek);
/// Reads the columns of `fetch_lock_limits`, which begin at `column`.
[[nodiscard]] QueueLimits read_queue_limits(const Query& row, int column, Timestamp now);

/// Peeks at lanes on SQLite, MySQL and MariaDB.
///
/// MySQL cannot jump from one priority to the next within a statement. So a peek asks for the
/// lanes that it saw last time, and asks again only if the answer shows that there are others.
class QueuePeeker {
 public:
  Result<QueuePeek> peek(FetchSession& session, const FetchRequest& request);

 private:
  struct Known {
    std::string queue;
    std::set<int> priorities = {0};
  };

  /// Returns the lanes that still have to be asked for. `guesses` follow each new priority.
  Result<std::vector<JobLane>> ask(FetchSession& session, const FetchRequest& request,
                                   const std::vector<JobLane>& lanes, int guesses, QueuePeek& peek);
  void learn_priorities(const Query& row, int guesses, std::vector<JobLane>& missing);
  void forget_empty_lanes(const std::string& name, const QueuePeek& peek);

  std::map<std::string, Known> known_;  ///< by queue or route
};

}  // namespace postrider::store::jobs
