#include "store/sql/jobs/job_rerouting.hpp"

#include <span>
#include <string>
#include <vector>

#include "base/try.hpp"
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

struct DeferredJob {
  Uuid id;
  bool is_duplicate = false;
  std::string name;
  std::string unique_key;
  std::int64_t event_seq = 0;
};

DeferredJob read_deferred_job(const Query& row) {
  return {id_in<DeliveryId>(row, 0).value_or(DeliveryId()).value(), !row.is_null(1), row.text(2),
          row.text(3), row.integer(4)};
}

/// Errors: `busy` if a key is still locked, and `already_exists` if one has just been taken.
Result<void> release_deferred_jobs(Connection& connection, const RerouteRequest& request,
                                   std::span<const DeferredJob> jobs, Deadline deadline) {
  const BriefLockWaits waits(connection);
  return connection.write(deadline, [&]() -> Result<void> {
    for (const auto& [id, is_duplicate, name, unique_key, event_seq] : jobs) {
      if (!is_duplicate) {
        auto running = connection.named("jobs_free_running_key");
        running.bind(":job", name).bind(":unique_key", unique_key).bind(":event_seq", event_seq);
        POSTRIDER_TRY(running.run_queued());
      }
      auto row = connection.named(is_duplicate ? "jobs_delete_deferred" : "jobs_release_deferred");
      row.bind_id(":id", id).bind(":code", deferred_job_code);
      if (!is_duplicate)
        row.bind(":route", request.route).bind(":transport", to_string(request.transport));
      POSTRIDER_TRY(row.run_queued());
    }
    return {};
  });
}

/// Returns false if the job's key is still locked.
Result<bool> release_deferred_job(Connection& connection, const RerouteRequest& request,
                                  DeferredJob job, Deadline deadline) {
  auto done = release_deferred_jobs(connection, request, {&job, 1}, deadline);
  job.is_duplicate = !done && done.error().code == ErrorCode::already_exists;
  if (job.is_duplicate) done = release_deferred_jobs(connection, request, {&job, 1}, deadline);
  if (!done && done.error().code != ErrorCode::busy) return done.error();
  return done.ok();
}

}  // namespace

Result<void> DeferredJobs::release(Connection& connection, const RerouteRequest& request,
                                   Deadline deadline) {
  const auto route = deferred_route(request.route);
  auto until = Deadline::after(deferred_release_time);
  auto& skipped = skipped_[request.route];
  for (bool together = true;;) {
    if (auto ready = connection.ready(deadline); !ready) return ready;
    auto rows = connection.named("jobs_deferred");
    rows.bind(":route", route).bind(":limit", static_cast<std::int64_t>(request.limit));
    const auto jobs = POSTRIDER_TRY(rows.bind(":skipped", skipped).all(read_deferred_job));
    std::span left(jobs);
    if (together && jobs.size() > 1) {
      together = release_deferred_jobs(connection, request, jobs, deadline).ok();
      if (together) left = {};
      if (!together) until = Deadline::after(deferred_release_time);
    }
    for (const auto& job : left) {
      if (until.passed() && &job != &jobs.front()) return {};
      const bool released = POSTRIDER_TRY(release_deferred_job(connection, request, job, deadline));
      if (!released) ++skipped;
    }
    if (jobs.size() < request.limit) skipped = 0;
    if (jobs.size() < request.limit || until.passed()) return {};
  }
}

Result<std::size_t> reroute_jobs(Connection& connection, const RerouteRequest& request) {
  const auto ids = find_misrouted(connection, request);
  if (!ids) return ids.error();
  if (ids->empty()) return std::size_t{0};
  const auto free = texts_of(connection.named("jobs_lock_free_ends").bind_list(":ids", *ids));
  if (!free) return free.error();
  if (free->empty()) return std::size_t{0};
  auto rows = connection.named("jobs_reroute");
  rows.bind_list(":ids", *free).bind(":transport", to_string(request.transport));
  POSTRIDER_TRY(rows.run());
  return static_cast<std::size_t>(connection.changes());
}

}  // namespace postrider::store::jobs
