#pragma once
/// \file
/// Lets the objects of a process share a few connections to PostgreSQL, MySQL or MariaDB.
///
/// Put one pool into `PostgresOptions::pool` or `MariadbOptions::pool` of all objects. Each of them
/// then borrows a connection for a statement or a transaction. Objects with the same URL share
/// connections, whatever their schema and prefix, and by default each URL has its own maximum.
///
/// Thread safety: any thread. The pool has no thread of its own.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider {

/// What `PoolOptions::max_connections` applies to.
enum class PoolScope : std::uint8_t {
  url,
  /// All URLs with the same hosts and ports, in all pools of the process that have this scope and
  /// maximum. If there are too few connections, or the server has few left, the URLs take turns.
  server,
  /// Each URL, but those of one server take turns if it has few connections left.
  url_within_server,
};

struct PoolOptions {
  /// It includes the connections that keep a session, for LISTEN or a relay's leases. Two others
  /// are always allowed beside those.
  std::size_t max_connections = 10;
  /// A connection that was hardly used for this long is closed, unless it is the last one.
  milliseconds idle_timeout{10'000};
  /// How often one short connection checks to which server the URL leads. Zero turns that off.
  milliseconds server_check_interval{25'000};
  /// For the relays of many sets of tables. They keep no session for their leases, so a standby
  /// waits until these expire, and no set of tables can take all connections.
  bool serves_many_stores = false;
  PoolScope scope = PoolScope::url;
};

/// The URL leads to another server than before, and all connections have been moved.
struct ServerChange {
  /// The two names are equal if the server has restarted, or was replaced by a copy of its files.
  std::string previous;
  std::string current;
  /// When a new connection reached the previous server for the first and for the last time.
  Timestamp first_reached_at;
  Timestamp last_reached_at;
  /// The time of the last commit that the new server replayed as a replica, if it can tell.
  std::optional<Timestamp> replayed_until;
};

/// What has happened since the last report.
struct PoolReport {
  std::vector<ServerChange> changes;
  /// Why new connections have begun to fail while the existing ones are still in use.
  std::vector<Error> warnings;
};

class ConnectionPool;

[[nodiscard]] std::shared_ptr<ConnectionPool> make_connection_pool(PoolOptions options = {});

/// Closes idle connections, and checks the servers that are due. Call it about once a second.
///
/// Blocking: for up to 4 seconds for each server that does not answer.
[[nodiscard]] PoolReport maintain(ConnectionPool& pool);

}  // namespace postrider
