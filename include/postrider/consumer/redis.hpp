#pragma once
/// \file
/// A member of a consumer group of Redis Streams. By default one member holds entries at a time,
/// so the group keeps the order of the stream: docs/integrations/redis.md.

#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/redis.hpp>
#include <postrider/consumer.hpp>

namespace postrider {

struct RedisConsumerOptions : RedisConnectionOptions {
  std::string stream = "events";
  std::string group;  ///< must exist
  /// The entries of a member that reports no progress for so long go to another. The same for all
  /// members; 100 ms to 10 min.
  milliseconds claim_after{30'000};
  bool ordered = true;  ///< false: all members work at once, in no order. The same for all.
};

/// Every fault of `options` at once, one sentence each. The password is in none of them.
[[nodiscard]] std::vector<std::string> validate(const RedisConsumerOptions& options);

/// Nothing is connected before `open`, which also reports invalid options.
///
/// Blocking: while Redis does not answer, `poll` may take `connect_timeout` beyond its deadline.
[[nodiscard]] std::unique_ptr<Consumer> make_redis_consumer(RedisConsumerOptions options);

}  // namespace postrider
