#include "store/sql/jobs/job_taking.hpp"

#include <utility>

#include "base/try.hpp"
#include "store/sql/jobs/job_dispatch.hpp"
#include "store/sql/jobs/job_rows.hpp"

namespace postrider::store::jobs {
namespace {

/// The job, locked, while this dispatch of it is current.
Result<std::optional<DispatchedJob>> get_dispatched(Connection& connection, const std::string& id,
                                                    const std::string& dispatch_id) {
  auto row = connection.named("jobs_get_dispatched");
  row.bind(":id", id).bind(":dispatch_id", dispatch_id);
  std::optional<DispatchedJob> dispatched;
  if (row.next()) dispatched = read_dispatched_job(row);
  if (auto read = row.result(); !read) return read.error();
  return dispatched;
}

}  // namespace

Result<TaskBatch> SqlJobFetcher::fetch(Connection& connection, const FetchRequest& request,
                                       IdGenerator& ids, Deadline deadline) {
  for (int tries = 0; tries < max_fetch_tries; ++tries) {
    auto batch = try_fetch(connection, request, ids, deadline);
    if (batch || batch.error().code != ErrorCode::already_exists) return batch;
  }
  return TaskBatch{{}, true, milliseconds(0)};
}

// On a server, the peek precedes the transaction, which sends nothing if nothing is due. On SQLite
// it is inside, because a worker is woken while the writer of its job is still committing.
Result<TaskBatch> SqlJobFetcher::try_fetch(Connection& connection, FetchRequest request,
                                           IdGenerator& ids, Deadline deadline) {
  POSTRIDER_TRY(connection.ready(deadline));
  const bool has_server = connection.dialect() != Dialect::sqlite;
  FetchSession session(connection, request.is_for_broker());
  QueuePeek peek;
  if (has_server) peek = POSTRIDER_TRY(peeker_.peek(session, request));
  FetchPlan plan;
  auto dispatched = connection.write(deadline, [&]() -> Result<Dispatched> {
    if (!has_server) {
      request.now = POSTRIDER_TRY(connection.now(request.now));
      peek = POSTRIDER_TRY(peeker_.peek(session, request));
    }
    plan = POSTRIDER_TRY(finder_.choose(session, request, peek));
    return dispatch_jobs(session, request, plan, ids);
  });
  if (!dispatched) return dispatched.error();
  return finder_.conclude(request, plan, std::move(dispatched).value());
}

Result<StartAnswer> start_job(Connection& connection, const StartRequest& request, Timestamp now) {
  using Kind = StartAnswer::Kind;
  const auto id = request.delivery_id.value().to_string();
  const auto dispatch_id = request.dispatch_id.value().to_string();
  if (!request.skip_locked) {
    if (auto done = connection.named("jobs_lock").bind(":id", id).run(); !done) return done.error();
  }
  auto found = get_dispatched(connection, id, dispatch_id);
  if (!found) return found.error();
  auto& dispatched = *found;
  if (!dispatched) {
    auto row = connection.named("jobs_attempt");
    const bool is_current = row.bind(":id", id).bind(":dispatch_id", dispatch_id).next();
    if (auto read = row.result(); !read) return read.error();
    return StartAnswer{is_current ? Kind::locked : Kind::stale, std::nullopt};
  }
  if (dispatched->job.job != request.job) return StartAnswer{Kind::wrong_job, std::nullopt};
  const bool is_ours = request.again && dispatched->worker == request.worker;
  if (dispatched->worker && !is_ours) return StartAnswer{Kind::taken, std::nullopt};

  if (!is_ours) {
    auto row = connection.named("jobs_start");
    row.bind(":id", id).bind(":dispatch_id", dispatch_id);
    row.bind(":worker", request.worker.value().to_string());
    if (auto done = row.run(); !done) return done.error();
  }
  auto task = task_of(connection, std::move(*dispatched), now);
  if (!task) return task.error();
  return StartAnswer{Kind::started, std::move(task).value()};
}

}  // namespace postrider::store::jobs
