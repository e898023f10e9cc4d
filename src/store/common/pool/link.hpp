#pragma once
/// \file
/// A physical connection, and what it has found out about its server.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider::store {

/// What a limit on connections applies to. `session_connections` returns these numbers.
enum class LimitOf : std::uint8_t { server, database, user };

struct ServerFacts {
  std::string name;         ///< for the log
  std::string node;         ///< It differs between any two servers that run at the same time.
  std::string cluster;      ///< Nodes that share every commit have the same one. It may be empty.
  bool is_replica = false;  ///< or read-only for another reason
  std::optional<Timestamp> replayed_until;
  std::int64_t connections = 0;
  std::int64_t max_connections = 0;
  LimitOf limit_of = LimitOf::server;

  /// The last connections of a server are left to the application, and to processes that have none.
  [[nodiscard]] std::int64_t reserve() const {
    return std::min<std::int64_t>(max_connections / 5, 20);
  }
  [[nodiscard]] bool is_crowded() const { return max_connections - connections < reserve(); }
};

/// Destroying it closes the connection.
struct Link {
  Link() = default;
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;
  virtual ~Link() = default;

  [[nodiscard]] virtual int socket() const = 0;
  /// It is asked before anything is sent, because a request into a dead connection would be in
  /// doubt. It does not block.
  [[nodiscard]] virtual bool is_closed_by_server() = 0;

  ServerFacts server;
  std::size_t host = 0;           ///< its index among the hosts of the URL
  std::size_t stores = 0;         ///< how many stores of a pool have it as their home
  std::size_t former_stores = 0;  ///< how many have moved to another home
};

/// Connects with the current secrets. It tries the hosts of the URL from `first_host` on.
using OpenLink = std::function<Result<std::unique_ptr<Link>>(std::size_t first_host, Deadline)>;

}  // namespace postrider::store
