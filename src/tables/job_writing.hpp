#pragma once
/// \file
/// Writes jobs inside a transaction that does more, such as firing a schedule.

#include <string>

#include <postrider/job_operations.hpp>

#include "tables/tables.hpp"

namespace postrider::tables {

/// Returns whether an open job of this name has the key. An empty key is never taken.
[[nodiscard]] Result<bool> is_unique_key_taken(Tables& tables, const std::string& job,
                                               const std::string& key);

/// Writes the event of a job under `id`, marked as routed so that no relay creates another job.
[[nodiscard]] Result<void> write_routed_event(Tables& tables, NewEvent event, const Uuid& id,
                                              Timestamp now);

/// Writes a job and its event, which both get `id`. Returns false and writes nothing if an open job
/// has the unique key. A schedule gives its `slot`, from which the job's expiry then counts.
///
/// Requires: `request` passes `check`, and has neither an aggregate nor `replace`.
[[nodiscard]] Result<bool> write_job(Tables& tables, const EnqueueRequest& request, const Uuid& id,
                                     Timestamp now, std::optional<Timestamp> slot = std::nullopt);

/// Writes a job like `request` for each event. Requires: they have ids, and it has no unique key.
[[nodiscard]] Result<void> write_jobs(Tables& tables, const EnqueueRequest& request,
                                      std::span<const NewEvent> events, Timestamp now);

}  // namespace postrider::tables
