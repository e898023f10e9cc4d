#include "store/sql/jobs/job_rerouting.hpp"

#include <string>
#include <vector>

#include "store/common/brief_lock_waits.hpp"
#include "store/common/finders/deferred_jobs.hpp"
#include "store/sql/jobs/job_rows.hpp"

namespace postrider::store::jobs {
namespace {

constexpr milliseconds deferred_release_time{1000};

Result<bool> queue_has_worker(Connection& connection, const std::string& queue) {
  auto row = connection.named("workers_of_queue");
  const bool found = row.bind(":queue_json", '"' + queue + '"').next();
  if (auto read = row.result(); !read) return read.error();
  return found;
}

Result<std::vector<std::string>> find_misrouted(Connection& connection,
                                                const RerouteRequest& request) {
  std::vector<std::string> ids;
  std::vector<std::string_view> statements{"jobs_pending_for_broker", "jobs_unstarted"};
  if (request.transport == JobTransport::broker) {
    const auto served = queue_has_worker(connection, request.queue);
    if (!served) return served.error();
    if (*served) return ids;
    statements = {"jobs_pending_for_database"};
  }
  for (const auto statement : statements) {
    auto rows = connection.named(statement);
    rows.bind(":route", request.route);
    rows.bind(":limit", static_cast<std::int64_t>(request.limit - ids.size()));
    if (request.transport == JobTransport::broker) rows.bind(":queue", request.queue);
    while (rows.next())
      ids.push_back(rows.text(0));
    if (auto read = rows.result(); !read) return read.error();
  }
  return ids;
}

/// Returns false if the job's key is still locked.
Result<bool> release_deferred_job(Connection& connection, const RerouteRequest& request,
                                  const std::string& id, Deadline deadline) {
  const auto uuid = Uuid::parse(id);
  if (!uuid) return uuid.error();
  const auto change = [&](std::string_view statement) {
    return connection.write(deadline, [&] {
      auto row = connection.named(statement);
      row.bind_id(":id", *uuid).bind(":code", deferred_job_code);
      if (row.has(":route"))
        row.bind(":route", request.route).bind(":transport", to_string(request.transport));
      return row.run();
    });
  };
  auto done = change("jobs_release_deferred");
  if (!done && done.error().code == ErrorCode::already_exists)
    done = change("jobs_delete_deferred");
  if (!done && done.error().code != ErrorCode::busy) return done.error();
  return done.ok();
}

}  // namespace

Result<void> DeferredJobs::release(Connection& connection, const RerouteRequest& request,
                                   Deadline deadline) {
  const auto route = deferred_route(request.route);
  const auto until = Deadline::after(deferred_release_time);
  auto& skipped = skipped_[request.route];
  for (;;) {
    if (auto ready = connection.ready(deadline); !ready) return ready;
    auto rows = connection.named("jobs_deferred");
    rows.bind(":route", route).bind(":limit", static_cast<std::int64_t>(request.limit));
    const auto ids = texts_of(rows.bind(":skipped", skipped));
    if (!ids) return ids.error();
    const BriefLockWaits waits(connection);
    for (const auto& id : *ids) {
      if (until.passed() && &id != &ids->front()) return {};
      const auto released = release_deferred_job(connection, request, id, deadline);
      if (!released) return released.error();
      if (!*released) ++skipped;
    }
    if (ids->size() < request.limit) skipped = 0;
    if (ids->size() < request.limit || until.passed()) return {};
  }
}

Result<std::size_t> reroute_jobs(Connection& connection, const RerouteRequest& request) {
  const auto ids = find_misrouted(connection, request);
  if (!ids) return ids.error();
  std::size_t moved = 0;
  if (ids->empty()) return moved;
  const auto free = texts_of(connection.named("jobs_lock_free_ends").bind_list(":ids", *ids));
  if (!free) return free.error();
  const auto done = connection.run_each(
      "jobs_reroute", free->size(),
      [&](AnyQuery& row, std::size_t i) {
        row.bind(":id", free->at(i)).bind(":transport", to_string(request.transport));
      },
      [&](Query& row, std::size_t) {
        auto changed = row.run();
        moved += static_cast<std::size_t>(connection.changes());
        return changed;
      });
  if (!done) return done.error();
  return moved;
}

}  // namespace postrider::store::jobs
