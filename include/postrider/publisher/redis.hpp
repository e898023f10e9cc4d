#pragma once
/// \file
/// Redis Streams as destination, over hiredis: pipelined XADD. The fields of an entry and what each
/// outcome means: docs/integrations/redis.md.

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/redis.hpp>
#include <postrider/message_format.hpp>
#include <postrider/publisher.hpp>

namespace postrider {

struct RedisOptions : RedisConnectionOptions {
  static constexpr std::size_t most_replicas = 100;

  /// The key. Template: {type}, {aggregate_type}, {aggregate_id} and {header:NAME} are replaced.
  /// Empty: "events", or Debezium's name in its format.
  std::string stream;
  bool create_stream = false;  ///< otherwise a misspelt key pauses the route
  /// Trims to about so many entries, whether they were read or not. 0: never.
  std::size_t max_length = 0;
  std::size_t replicas = 0;             ///< that must have an entry before it is confirmed
  milliseconds replica_timeout{1'000};  ///< after it the entry is `unknown`; 100 ms to 10 min
  FormatOptions format;
  std::size_t window = 1000;
  /// Behind Sentinel or in a cluster, an entry is confirmed only when every replica in sync has it.
  bool wait_for_all_replicas = true;
  /// Also sends to a server that does not report an append-only file, and whose crash can therefore
  /// lose confirmed entries. Otherwise such a server is unavailable.
  bool allow_loss = false;
};

/// Every fault of `options` at once, one sentence each. The password is in none of them.
[[nodiscard]] std::vector<std::string> validate(const RedisOptions& options);

/// Nothing is connected before the first submit, which also reports invalid options.
[[nodiscard]] std::unique_ptr<Publisher> make_redis_publisher(RedisOptions options);

}  // namespace postrider
