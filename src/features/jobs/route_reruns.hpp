#pragma once
/// \file
/// Reruns the jobs that routes and subscribers have made. The unique keys allow one job for each
/// event and route, so the new job takes the place of the finished one.

#include <map>
#include <span>
#include <string>
#include <vector>

#include "features/jobs/job_batches.hpp"

namespace postrider::cli {

/// Reruns one selection. Jobs that keep an order change together, as a live job could otherwise run
/// between them, and then be followed by older ones.
class RouteReruns {
 public:
  explicit RouteReruns(const Session& session) : session_(session) {}

  /// Errors of both: `invalid_argument` if a job would follow a newer one of its serial key.
  [[nodiscard]] Result<void> plan(std::span<const FoundJob> jobs);
  [[nodiscard]] Result<JobChanges> rerun_ordered(const Operator& who);

 private:
  const Session& session_;
  std::vector<std::string> ordered_;                  ///< the ids of their rows
  std::map<std::string, std::int64_t> settled_seqs_;  ///< `plan` has checked the jobs up to these
};

/// Reruns those of the rows `ids` that routes have made, and that have no order.
/// Requires: `tables` is a transaction.
[[nodiscard]] Result<void> rerun_unordered(Tables& tables, const std::vector<std::string>& ids,
                                           const Operator& who, JobChanges& changes);

}  // namespace postrider::cli
