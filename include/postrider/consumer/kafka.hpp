#pragma once
/// \file
/// A member of a Kafka consumer group. An offset is committed only when every record before it has
/// been acknowledged. Rebalances, limits and failures: docs/integrations/kafka.md.

#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/kafka.hpp>
#include <postrider/consumer.hpp>

namespace postrider {

struct KafkaConsumerOptions {
  KafkaCluster cluster;
  std::string topic;
  std::string group;  ///< a new group begins with the oldest record
  /// A member that is silent for this long loses its partitions, which is how long they wait after
  /// a crash. 1 s to 5 min; by default brokers accept nothing below 6 s.
  milliseconds session_timeout{15'000};
};

/// Every fault of `options` at once, one sentence each. No secret is in any of them.
[[nodiscard]] std::vector<std::string> validate(const KafkaConsumerOptions& options);

/// Nothing is connected before `open`, which fails when the options are invalid.
[[nodiscard]] std::unique_ptr<Consumer> make_kafka_consumer(KafkaConsumerOptions options);

}  // namespace postrider
