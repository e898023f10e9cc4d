#pragma once
/// \file
/// Writes jobs inside a transaction that does more, such as firing a schedule.

#include <span>

#include "store/common/job_overrides.hpp"
#include "tables/tables.hpp"

namespace postrider::tables {

/// Writes each event with a job like `request`; see store/sql/jobs/job_writer.hpp. Returns false
/// and writes nothing if an open job has the unique key.
[[nodiscard]] Result<bool> write_jobs(Tables& tables, const EnqueueRequest& request,
                                      std::span<const NewEvent> events,
                                      const store::JobOverrides& overrides);

/// Writes only the events, for a caller that inserts their jobs. Requires: they have ids.
[[nodiscard]] Result<void> write_events_of_jobs(Tables& tables, std::span<const NewEvent> events);

/// Stores the options of a task that has not begun. Requires: `tables` is a transaction.
[[nodiscard]] Result<void> write_options(Tables& tables, const Task& task);

}  // namespace postrider::tables
