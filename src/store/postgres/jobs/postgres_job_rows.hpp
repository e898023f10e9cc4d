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
/// The number of columns of `jobs_take`: a job, the rest of its task, its event and two flags.
inline constexpr int take_columns = job_columns + 3 + event_columns + 2;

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

/// Whether one of the rows of `jobs_take` got a serial slot.
[[nodiscard]] bool holds_slots(const Rows& taken);

/// Whether `jobs_take` or `jobs_hand_out` left jobs behind because of the byte limit.
[[nodiscard]] bool cut_by_bytes(const Rows& taken);

}  // namespace postrider::store::postgres
