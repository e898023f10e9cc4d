#pragma once
#include <cstddef>

#include "store/sql/factories.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

/// Implements `JobStore::reroute`. Requires: an open transaction that writes.
Result<std::size_t> reroute_jobs(Connection& connection, const RerouteRequest& request);

}  // namespace postrider::store::jobs
