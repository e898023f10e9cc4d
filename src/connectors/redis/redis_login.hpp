#pragma once
/// \file
/// From options to a logged-in connection to a primary.

#include <cstddef>
#include <string>
#include <vector>

#include <postrider/broker/redis.hpp>

#include "connectors/redis/redis_connection.hpp"
#include "connectors/redis/redis_replication.hpp"

namespace postrider::redis {

[[nodiscard]] std::vector<std::string> faults_of(const RedisConnectionOptions& options);

/// Tries each server of the URL once, beginning with number `turn` (modulo their count). If they
/// are Sentinels, each is asked for the primary.
///
/// Blocking: resolves names without a deadline.
/// Errors: one that needs a person if any server gave one, else that of the last.
[[nodiscard]] Result<Connection> connect_to_primary(const RedisConnectionOptions& options,
                                                    std::size_t turn);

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
