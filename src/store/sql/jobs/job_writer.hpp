#pragma once
/// \file
/// Inserts the jobs that no relay creates: those of applications, operators, schedules and sagas.
/// Everything here joins an open transaction, which must be rolled back after an error.

#include <optional>
#include <span>

#include <postrider/job_operations.hpp>

#include "store/common/job_overrides.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store::jobs {

/// Writes each event with a job like `request`, and answers for the first. A job gets the id of its
/// event. Nothing is written if an open job keeps the unique key.
///
/// Requires: there are events, they have ids, and with a unique key there is only one.
/// Errors: `already_exists` if another writer has just taken the key. Repeat the transaction.
Result<EnqueueAnswer> write_jobs(Session& session, const EnqueueRequest& request,
                                 std::span<const NewEvent> events, const JobOverrides& overrides);

/// The two halves of `write_jobs`, for a caller that cannot repeat its transaction and so handles
/// the unique key itself.
Result<void> insert_routed_events(Session& session, std::span<const NewEvent> events,
                                  std::optional<Timestamp> now = {});
Result<void> insert_jobs(Session& session, const EnqueueRequest& request,
                         std::span<const NewEvent> events, const JobOverrides& overrides = {});

/// Stores the retry delays, timeouts, crash options and hooks of a task that has not begun.
Result<void> write_options(Session& session, const Task& task);

/// The open job that has a unique key.
struct KeyHolder {
  Uuid id;
  EventId event_id;
  bool is_running = false;
  /// Such a job gets a successor, because its checkpoint or receipt may make it skip the new work.
  bool has_begun = false;
};

/// Reads a row of `jobs_find_unique`.
[[nodiscard]] KeyHolder read_key_holder(const Query& row);

/// Takes the unique key from a locked job. Returns false if `replace` has cancelled the job.
[[nodiscard]] Result<bool> release_unique_key(Session& session, const KeyHolder& holder,
                                              bool replace, std::optional<Timestamp> now = {});

}  // namespace postrider::store::jobs
