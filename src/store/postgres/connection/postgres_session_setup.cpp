#include "store/postgres/connection/postgres_session_setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <optional>
#include <string>
#include <utility>

#include "store/sql/postgres_scaling.hpp"

namespace postrider {
namespace store::postgres {
namespace {

Error unsuitable_server(ErrorCode code, Disposition disposition, std::string message) {
  return {code, disposition, std::move(message), "postgres", ""};
}

/// Whether the server lacks or forbids a function or a setting, as opposed to being in trouble.
bool is_refused_feature(const Error& error) {
  const auto& state = error.native_code;
  return state.starts_with("0A") || state.starts_with("22") || state.starts_with("42") ||
         state == "55000" || state == "XX000" || state == "P0001";
}

/// Returns the rows of each call. An optional call that the server refuses gives no rows.
Result<std::vector<Rows>> run_opening_calls(const RunCalls& run, std::vector<Call> calls,
                                            const std::vector<Call>& optional) {
  const auto required = calls.size();
  calls.insert(calls.end(), optional.begin(), optional.end());
  auto all = run(calls);
  if (all || !is_refused_feature(all.error())) return all;

  auto rows = run({calls.data(), required});
  // A pooler closes the connection after its refusal, so only the first error has the reason.
  if (!rows)
    return rows.error().native_code.empty() && all.error().native_code == "XX000" ? all : rows;
  for (const auto& call : optional) {
    const auto one = run({&call, 1});
    if (!one && !is_refused_feature(one.error())) return one.error();
    rows->push_back(one ? one->front() : Rows());
  }
  return rows;
}

// Where the timeline is unknown, the start time takes its place. Every restart then looks like a
// failover, which costs a new lease and one more read of the unrouted events.
ServerIdentity server_identity_from(const Rows& system, const Rows& timeline, Timestamp start) {
  ServerIdentity identity{system.empty() ? "0" : std::to_string(system.integer(0, 0)), 0};
  if (!timeline.empty() && !timeline.is_null(0, 0)) {
    identity.timeline = timeline.small_integer(0, 0);
  } else {
    const auto since = std::chrono::duration_cast<milliseconds>(start.time_since_epoch());
    identity.timeline =
        static_cast<std::int32_t>(since.count() % std::numeric_limits<std::int32_t>::max());
  }
  return identity;
}

Result<std::int32_t> server_process_of(PostgresConnection& connection, Deadline deadline) {
  const auto rows = connection.read(std::vector<Call>{{"session_pid"}}, deadline);
  if (!rows) return rows.error();
  return rows->front().small_integer(0, 0);
}

}  // namespace

Result<SessionSetup> set_up_session(const RunCalls& run, int announced_pid, Use use) {
  std::vector<Call> required = {{"session_open"}};
  std::vector<Call> optional = {{"session_system"}, {"session_timeline"}, {"session_connections"}};
  Parameters pid;
  pid.small_integer(announced_pid);
  required.push_back({"session_keep_alive", pid});
  if (use == Use::relay) required.push_back({"session_tune", pid});
  if (use != Use::schema) optional.push_back({"session_watch_client", pid});
  const auto results = run_opening_calls(run, required, optional);
  if (!results) return results.error();

  const auto& server = results->front();
  if (const auto encoding = server.text(0, 3); encoding != "UTF8") {
    return unsuitable_server(
        ErrorCode::unsupported, Disposition::stop,
        fmt::format("the database's encoding is {}, which does not keep every payload as it is. "
                    "Use a database with ENCODING 'UTF8'.",
                    encoding));
  }
  const auto& timeline = results->at(required.size() + 1);
  const auto& connections = results->at(required.size() + 2);
  SessionSetup setup;
  setup.pooled = server.small_integer(0, 0) != announced_pid;
  setup.server_start = server.time(0, 1);
  setup.standby = server.boolean(0, 2);
  setup.current_schema = server.text(0, 4);
  setup.identity = server_identity_from(results->at(required.size()), timeline, setup.server_start);

  auto& facts = setup.server;
  facts.name =
      fmt::format("system {}, timeline {}", setup.identity.system, setup.identity.timeline);
  // Only its start tells a server from a copy of its files.
  facts.node = fmt::format("{} {}", facts.name, setup.server_start.time_since_epoch().count());
  facts.is_replica = setup.standby || server.boolean(0, 5);
  if (!timeline.empty()) facts.replayed_until = timeline.time_if(0, 1);
  if (!connections.empty() && !setup.pooled) {
    facts.connections = connections.integer(0, 0);
    facts.max_connections = connections.integer(0, 1);
    facts.limit_of = static_cast<LimitOf>(connections.integer(0, 2));
  }
  return setup;
}

Result<SchemaNames> names_in_session(const SessionSetup& setup, SchemaNames names, Use use) {
  if (setup.standby && use != Use::people) {
    return unsuitable_server(ErrorCode::primary_not_writable, Disposition::retry,
                             "the server is a standby. Point Postrider at the primary.");
  }
  auto& schema = names.schema;
  if (schema.empty()) schema = setup.current_schema;
  // It goes into SQL text, and quoting it in every form that this text has is not worth its price.
  if (schema.empty() || schema.find_first_of("\"'\\{$") != std::string::npos) {
    return unsuitable_server(ErrorCode::config_invalid, Disposition::stop,
                             "the connection has no current schema that can be used. Name one in "
                             "the configuration.");
  }
  return names;
}

// A pooler does not tell its mode. In transaction mode, another client gets our server process,
// or we get another one. We ask twice in a row so that a round-robin pool cannot look stable, and
// with several clients because a load balancer may spread them over several poolers.
Result<bool> pooler_keeps_session(PostgresConnection& connection, Deadline deadline) {
  constexpr int other_clients = 3;
  constexpr int rounds = 3;
  constexpr milliseconds queue_timeout{1000};
  const auto ours = server_process_of(connection, deadline);
  if (!ours) return ours.error();
  for (int client = 0; client < other_clients; ++client) {
    PostgresConnection other(without_pool(connection.options()), Use::people);
    for (int round = 0; round < rounds; ++round) {
      const auto theirs = server_process_of(
          other, Deadline::after(std::min(deadline.remaining() / 2, queue_timeout)));
      if (theirs && *theirs == *ours) return false;
      for (int repeat = 0; repeat < 2; ++repeat) {
        const auto now = server_process_of(connection, deadline);
        if (!now) return now.error();
        if (*now != *ours) return false;
      }
      // The other client found no session although ours was idle, so ours is reserved.
      if (!theirs && theirs.error().code == ErrorCode::timeout) return true;
      if (!theirs) return theirs.error();
    }
  }
  return true;
}

}  // namespace store::postgres

Result<bool> is_behind_transaction_pooler(PostgresOptions options, Deadline deadline) {
  store::postgres::PostgresConnection connection(std::move(options), store::postgres::Use::people);
  const auto kept = connection.keeps_session(deadline);
  if (!kept) return kept.error();
  return !*kept;
}

}  // namespace postrider
