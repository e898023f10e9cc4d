#pragma once
/// \file
/// Rows of jobs as the values of their seam.
///
/// Thread safety: functions without state.

#include <string>
#include <string_view>

#include <postrider/job_store_values.hpp>

#include "store/postgres/connection/postgres_rows.hpp"
#include "store/postgres/connection/postgres_values.hpp"

namespace postrider::store::postgres {

/// Columns of a job, from id to expires_at, as all statements that return one give them.
inline constexpr int job_columns = 22;
/// The length of the piece `task_columns`: a job, the rest of its task, and its event.
inline constexpr int task_columns = job_columns + 3 + event_columns;

struct JobColumns {
  Job job;
  JobHooks hooks;  ///< in the job itself once its event is known
  DispatchId dispatch_id;
  std::string malformed;  ///< why the row cannot be trusted; empty when it is sound
};

/// Reads the job whose id stands in column 0. It is dispatched, so its row counts one death more.
[[nodiscard]] JobColumns read_job_columns(const Rows& rows, int row);

/// Gives a job that was read its hooks; `event` needs no more than what they take from it.
void set_hooks(JobColumns& columns, const Event& event);

/// Reads a job with the time, its deadline, its checkpoint and its event.
[[nodiscard]] Task read_task(const Rows& rows, int row);

}  // namespace postrider::store::postgres
