#pragma once
/// \file
/// Applies an action to one batch of the jobs that a search has found.

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "cli/session.hpp"
#include "features/jobs/job_search.hpp"

namespace postrider::cli {

struct JobChanges {
  std::size_t changed = 0;
  std::size_t key_taken = 0;         ///< skipped, because an open job has the same unique key
  std::size_t erased = 0;            ///< not run again, because the payload is gone
  std::vector<std::string> new_ids;  ///< of jobs that are run again
  std::map<std::string, std::string> successors;  ///< the new id for each row that was replaced
};

/// Each changed job gets a line in the audit log, in the transaction of its change. A job whose
/// state no longer fits is left alone. A rerun leaves ordered jobs of routes to `RouteReruns`.
///
/// Requires: `action` is not `list`.
[[nodiscard]] Result<JobChanges> change_jobs(JobAction action, std::span<const FoundJob> jobs,
                                             const Operator& who, const Session& session);

}  // namespace postrider::cli
