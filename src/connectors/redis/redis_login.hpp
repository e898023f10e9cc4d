#pragma once
/// \file
/// From options to a logged-in connection to a primary.

#include <cstddef>
#include <string>
#include <vector>

#include <postrider/broker/redis.hpp>

#include "connectors/redis/redis_cluster.hpp"
#include "connectors/redis/redis_connection.hpp"
#include "connectors/redis/redis_replication.hpp"

namespace postrider::redis {

[[nodiscard]] std::vector<std::string> faults_of(const RedisConnectionOptions& options);

/// Returns the servers of the URL, and then the other known nodes. Requires: the URL is valid.
[[nodiscard]] std::vector<broker::ServerAddress> servers_of(const RedisConnectionOptions& options,
                                                            KnownNodes& nodes);

/// Tries each of those servers once, beginning with number `turn` (modulo their count). If they
/// are Sentinels, each is asked for the primary. Each login to a cluster updates `nodes`.
///
/// Blocking: resolves names without a deadline.
/// Errors: one that needs a person if any server gave one, else that of the last.
[[nodiscard]] Result<Connection> connect_to_primary(const RedisConnectionOptions& options,
                                                    KnownNodes& nodes, std::size_t turn);

/// Logs in to one primary of a cluster. Errors: each is an outage, and names the node.
[[nodiscard]] Result<Connection> connect_to_node(const RedisConnectionOptions& options,
                                                 KnownNodes& nodes,
                                                 const broker::ServerAddress& node);

/// Like `Connection::call`, but a cluster's redirection replaces `connection` with one to the node
/// that has the key. Requires: all commands on `connection` have the same key.
[[nodiscard]] Result<Reply> call_owner(const RedisConnectionOptions& options, KnownNodes& nodes,
                                       Connection& connection, const Command& command,
                                       Deadline deadline);

/// Whether the servers of the URL are Sentinels.
[[nodiscard]] bool uses_sentinel(const RedisConnectionOptions& options);

[[nodiscard]] bool lists_several_servers(const RedisConnectionOptions& options);

/// Makes sure that no replica of `primary` has been promoted, which Sentinels are late to announce.
/// It asks each server that a Sentinel knows and that is not attached to `primary`.
///
/// Errors: `primary_not_writable` during a failover. One that `is_withheld` if Sentinel does not
///   list the replicas.
[[nodiscard]] Result<void> check_not_replaced(const RedisConnectionOptions& options,
                                              std::size_t turn, const Replication& primary);

}  // namespace postrider::redis
