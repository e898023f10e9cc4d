#pragma once
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "store/sql/factories.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

/// Implements `JobStore::reroute`. Requires: an open transaction that writes.
Result<std::size_t> reroute_jobs(Connection& connection, const RerouteRequest& request);

/// Releases the jobs that a settle has set aside; see store/common/finders/deferred_jobs.hpp.
class DeferredJobs {
 public:
  /// Works for a second or two. A batch has one transaction, unless it meets a lock: then each of
  /// its jobs has one. Requires: none is open.
  Result<void> release(Connection& connection, const RerouteRequest& request, Deadline deadline);

 private:
  /// For each route, the number of locked jobs that the next call skips, so that all get a turn.
  std::map<std::string, std::int64_t> skipped_;
};

}  // namespace postrider::store::jobs
