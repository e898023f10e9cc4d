#pragma once
/// \file
/// A consumer of an Amazon SQS queue. Only a FIFO queue keeps the order of an aggregate's events:
/// docs/integrations/aws.md.

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/aws.hpp>
#include <postrider/consumer.hpp>

namespace postrider {

struct SqsConsumerOptions : AwsConnectionOptions {
  /// How long the messages of a consumer that has stopped reporting progress stay hidden from other
  /// consumers. It replaces the queue's own setting. 1 s to 12 h.
  std::chrono::seconds visibility_timeout{30};
};

/// Every fault of `options` at once, one sentence each.
[[nodiscard]] std::vector<std::string> validate(const SqsConsumerOptions& options);

/// Nothing is connected before `open`, which also reports invalid options.
[[nodiscard]] std::unique_ptr<Consumer> make_sqs_consumer(SqsConsumerOptions options);

}  // namespace postrider
