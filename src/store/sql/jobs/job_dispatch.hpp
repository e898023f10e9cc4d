#pragma once
/// \file
/// The last step of a fetch on SQLite, MySQL and MariaDB; see fetch_plan.hpp.
///
/// It locks only the rows of the jobs, and that of a queue with a rate. Its round trips do not
/// depend on the number of jobs: one locks, one each checks keys and rates if there are any, and
/// one dispatches, reads the tasks and commits.

#include "store/sql/jobs/fetch_plan.hpp"
#include "store/sql/jobs/fetch_session.hpp"

namespace postrider::store::jobs {

/// Requires: it is the last thing in a writing transaction.
/// Errors: `already_exists` if another fetch has taken a serial slot first.
[[nodiscard]] Result<Dispatched> dispatch_jobs(FetchSession& session, const FetchRequest& request,
                                               const FetchPlan& plan, IdGenerator& ids);

}  // namespace postrider::store::jobs
