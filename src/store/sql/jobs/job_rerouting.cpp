#include "store/sql/jobs/job_rerouting.hpp"

#include <string>
#include <vector>

namespace postrider::store::jobs {
namespace {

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

}  // namespace

Result<std::size_t> reroute_jobs(Connection& connection, const RerouteRequest& request) {
  const auto ids = find_misrouted(connection, request);
  if (!ids) return ids.error();
  std::size_t moved = 0;
  for (const auto& id : *ids) {
    auto row = connection.named("jobs_reroute");
    row.bind(":id", id).bind(":transport", to_string(request.transport));
    if (auto done = row.run(); !done) return done.error();
    moved += static_cast<std::size_t>(connection.changes());
  }
  return moved;
}

}  // namespace postrider::store::jobs
