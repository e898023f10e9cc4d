#pragma once
/// \file
/// What a new connection finds out about its server, and about a pooler in front of it.

#include <functional>
#include <span>
#include <vector>

#include "store/postgres/connection/postgres_connection.hpp"

namespace postrider::store::postgres {

struct SessionSetup {
  ServerIdentity identity;
  ServerFacts server;
  std::string current_schema;
  Timestamp server_start;
  bool pooled = false;
  bool standby = false;
};

/// Runs calls in one transaction and one round trip, without preparing them.
using RunCalls = std::function<Result<std::vector<Rows>>(std::span<const Call>)>;

/// Identifies the server, checks its encoding, and tunes a direct session for `use`. It takes
/// one round trip, or a few on a managed server that refuses one of the optional statements.
///
/// `announced_pid` is the process that the other side named at login. A pooler makes it up.
[[nodiscard]] Result<SessionSetup> set_up_session(const RunCalls& run, int announced_pid, Use use);

/// Checks that the session is suitable for `use`. Returns `names` with the current schema in place
/// of an empty one.
[[nodiscard]] Result<SchemaNames> names_in_session(const SessionSetup& setup, SchemaNames names,
                                                   Use use);

/// Tests whether the pooler in front of `connection` reserves a server session for each client.
[[nodiscard]] Result<bool> pooler_keeps_session(PostgresConnection& connection, Deadline deadline);

}  // namespace postrider::store::postgres
