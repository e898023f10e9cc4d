#pragma once
/// \file
/// Begins attempts on SQLite, MySQL and MariaDB: for workers, and for brokers.

#include <postrider/job_store.hpp>

#include "store/sql/jobs/job_finder.hpp"
#include "store/sql/jobs/queue_peek.hpp"

namespace postrider::store::jobs {

/// Runs the steps of fetch_plan.hpp for all queues, or for all broker routes.
class SqlJobFetcher {
 public:
  Result<TaskBatch> fetch(Connection& connection, const FetchRequest& request, IdGenerator& ids,
                          Deadline deadline);

 private:
  Result<TaskBatch> try_fetch(Connection& connection, FetchRequest request, IdGenerator& ids,
                              Deadline deadline);

  QueuePeeker peeker_;
  JobFinder finder_;
};

/// Requires: a writing transaction is open, and the worker lives.
[[nodiscard]] Result<StartAnswer> start_job(Connection& connection, const StartRequest& request,
                                            Timestamp now);

}  // namespace postrider::store::jobs
