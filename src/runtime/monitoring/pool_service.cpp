#include "runtime/monitoring/pool_service.hpp"

#include <algorithm>

#include <postrider/connection_pool.hpp>

#include "base/timestamp_text.hpp"

namespace postrider::runtime {
namespace {

constexpr milliseconds maintenance_interval{1000};

/// Returns a time up to which the new server has the commits of the previous one.
Timestamp rewind_time(const ServerChange& change, Tables& tables) {
  if (change.replayed_until) return std::min(*change.replayed_until, change.last_reached_at);
  // Later receipts may have been written to the new server, by receivers that moved sooner.
  const auto receipt =
      tables.first<Timestamp>("receipts_newest_before", {{":time", change.last_reached_at}});
  return receipt && *receipt ? **receipt : change.first_reached_at;
}

void log_server_change(const ServerChange& change, Tables& tables, observe::Log& log) {
  const auto rewind_from = timestamp_text(rewind_time(change, tables));
  if (change.previous == change.current) {
    log.write(Severity::info, "database_restarted",
              {{"current", change.current},
               {"rewind_from", rewind_from},
               {"detail",
                "the server has restarted, or was replaced by a copy of its files. After a "
                "restore, commits since rewind_from may be missing."}});
    return;
  }
  log.write(Severity::warning, "database_server_changed",
            {{"previous", change.previous},
             {"current", change.current},
             {"rewind_from", rewind_from},
             {"detail",
              "the store's URL leads to another server, and all connections have moved. Commits "
              "since rewind_from may be missing there. Have the messages that were received since "
              "then delivered again."}});
}

}  // namespace

std::shared_ptr<service::Service> pool_service(const Session& session, observe::Log& log) {
  if (!session.backend().pool) return {};
  auto step = [pool = session.backend().pool, tables = tables_of(session),
               &log](const service::Context& context) mutable {
    const auto report = maintain(*pool);
    for (const auto& change : report.changes)
      log_server_change(change, tables, log);
    for (const auto& error : report.warnings) {
      log.write(Severity::warning, "pool_limited",
                {{"code", std::string(to_string(error.code))},
                 {"detail",
                  "this process continues with the connections that it has: " + error.message}});
    }
    return service::Next::at(context.now() + maintenance_interval);
  };
  return service::make_service("pool", std::move(step));
}

}  // namespace postrider::runtime
