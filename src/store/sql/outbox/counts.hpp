#pragma once
/// \file
/// Counts events, deliveries and jobs for `status`, in two round trips.
///
/// Finished rows outnumber open ones by far, and monitoring asks every few seconds. So a bounded
/// count reads the open rows, the newest rows, and a sample of the older ones.

#include <cstdint>
#include <optional>

#include <postrider/job_operations.hpp>
#include <postrider/operations.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store {

struct CountRequest {
  std::optional<Timestamp> now;
  /// See `Operations::bounded_status`. Without it, all rows are read.
  std::optional<std::int64_t> exact_rows;
};

Result<Status> count_status(Connection& connection, const CountRequest& request, Deadline deadline);
Result<JobStatus> count_job_status(Connection& connection, const CountRequest& request,
                                   Deadline deadline);

}  // namespace postrider::store
