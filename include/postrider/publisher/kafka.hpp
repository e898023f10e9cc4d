#pragma once
/// \file
/// Apache Kafka as destination, over librdkafka: an idempotent producer with `acks=all`, keyed by
/// aggregate. What each outcome means: docs/integrations/kafka.md.

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/kafka.hpp>
#include <postrider/message_format.hpp>
#include <postrider/publisher.hpp>

namespace postrider {

struct KafkaOptions {
  static constexpr int most_partitions = 100'000;

  KafkaCluster cluster;
  /// Template: {type}, {aggregate_type}, {aggregate_id} and {header:NAME} are replaced. Kafka keeps
  /// no order between topics. Empty: `outbox.events`, or `outbox.event.{aggregate_type}` with
  /// `MessageFormat::debezium`.
  std::string topic;
  FormatOptions format;
  /// Spreads keys over this many partitions however many the topic has, so that adding partitions
  /// moves no aggregate. 0: over all of them.
  int pin_partitions = 0;
  /// A message for a topic that does not exist is `rejected` instead of `refused`.
  bool fail_unknown_topic = false;
  std::size_t window = 1000;  ///< messages in flight at once
  /// An event whose payload is null or empty becomes a record with a null value, which deletes its
  /// key from a compacted topic. Otherwise the value is empty.
  bool tombstones = false;
};

/// Every fault of `options` at once, one sentence each. No secret is in any of them.
[[nodiscard]] std::vector<std::string> validate(const KafkaOptions& options);

/// Nothing is connected before the first submit. With invalid options every submit fails.
[[nodiscard]] std::unique_ptr<Publisher> make_kafka_publisher(KafkaOptions options);

}  // namespace postrider
