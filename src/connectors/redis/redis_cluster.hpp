#pragma once
/// \file
/// The slots, redirections and nodes of Redis Cluster, without I/O.

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/mutex.hpp"
#include "connectors/redis/redis_connection.hpp"

namespace postrider::redis {

/// Nodes that disagree about a slot can redirect to each other without end.
inline constexpr std::size_t max_redirections = 5;

[[nodiscard]] std::uint16_t slot_of(std::string_view key);

struct Redirection {
  broker::ServerAddress node;
  bool asking = false;  ///< The slot is migrating, and only this key is known to have moved.
};

/// Reads the error MOVED or ASK that `sender` has answered. Returns nothing for any other text.
[[nodiscard]] std::optional<Redirection> parse_redirection(std::string_view error,
                                                           const broker::ServerAddress& sender);

/// The nodes that a cluster has named, which stand in when the servers of the URL are gone.
/// Thread safety: any thread.
class KnownNodes {
 public:
  /// Takes the reply of `sender` to CLUSTER SHARDS.
  void learn(const Reply& shards, const broker::ServerAddress& sender, bool tls);
  /// Returns `seeds`, followed by the other nodes.
  [[nodiscard]] std::vector<broker::ServerAddress> after(std::vector<broker::ServerAddress> seeds);

 private:
  Mutex mutex_;
  std::vector<broker::ServerAddress> nodes_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::redis
