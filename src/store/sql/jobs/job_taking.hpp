#pragma once
/// \file
/// Beginning attempts: for workers that take them, and for brokers that are handed them.
///
/// The caller holds a writing transaction, and for the first two the lock of takes.

#include <postrider/job_store.hpp>

#include "store/sql/factories.hpp"
#include "store/sql/jobs/due_jobs.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store::jobs {

/// Requires: the worker lives.
/// Cost: one index entry per row that is returned and per row that waits behind a serial key before
///   it, one probe per priority in use and per serial key met.
[[nodiscard]] Result<TaskBatch> take_jobs(Connection& connection, const TakeRequest& request,
                                          IdGenerator& ids, Timestamp now, FetchHints hints);

[[nodiscard]] Result<TaskBatch> hand_out_jobs(Connection& connection, const HandOutRequest& request,
                                              IdGenerator& ids, Timestamp now, FetchHints hints);

/// Requires: the worker lives.
[[nodiscard]] Result<StartAnswer> start_job(Connection& connection, const StartRequest& request,
                                            Timestamp now, bool has_late_options);

}  // namespace postrider::store::jobs
