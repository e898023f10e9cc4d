#pragma once
/// \file
/// Decides which server a pool belongs to, from the servers that its new connections reach.

#include <optional>
#include <utility>

#include <postrider/connection_pool.hpp>

#include "store/common/pool/link.hpp"

namespace postrider::store {

class KnownServer {
 public:
  [[nodiscard]] bool is(const ServerFacts& server) const {
    return known_ && known_->node == server.node;
  }
  [[nodiscard]] bool shares_commits_with(const ServerFacts& server) const {
    return is(server) || (known_ && !server.cluster.empty() && known_->cluster == server.cluster);
  }

  /// Notes that the URL has led to `server`, and returns the change if all connections must follow.
  /// `is_connected` says whether a connection to the known server is still open.
  std::optional<ServerChange> reach(const ServerFacts& server, bool is_connected, Timestamp now) {
    if (server.is_replica && !is(server)) return std::nullopt;
    const auto last_reached_at = std::exchange(last_reached_at_, now);
    if (shares_commits_with(server)) {
      if (!is_connected) known_ = server;
      return std::nullopt;
    }
    const auto first_reached_at = std::exchange(first_reached_at_, now);
    const auto previous = std::exchange(known_, server);
    if (!previous) return std::nullopt;
    return ServerChange{previous->name, server.name, first_reached_at, last_reached_at,
                        server.replayed_until};
  }

 private:
  std::optional<ServerFacts> known_;
  Timestamp first_reached_at_;
  Timestamp last_reached_at_;
};

}  // namespace postrider::store
