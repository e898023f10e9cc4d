#pragma once
/// \file
/// An Amazon SQS queue or SNS topic as destination, standard or FIFO. The layout of a message and
/// what each error means: docs/integrations/aws.md.

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/aws.hpp>
#include <postrider/message_format.hpp>
#include <postrider/publisher.hpp>

namespace postrider {

struct AwsOptions : AwsConnectionOptions {
  static constexpr std::size_t max_connections = 256;

  FormatOptions format;
  /// The maximum number of concurrent requests, each with up to ten messages.
  std::size_t connections = 16;
  /// On FIFO destinations, the deduplication ID is the event's id. Otherwise each attempt has its
  /// own.
  bool deduplicate = true;
  /// On standard destinations, send the aggregate as message group too, for fair queues.
  bool fair_queue = false;
  std::size_t window = 1000;
};

/// Every fault of `options` at once, one sentence each.
[[nodiscard]] std::vector<std::string> validate(const AwsOptions& options);

/// Nothing is connected before the first submit, which also reports invalid options.
[[nodiscard]] std::unique_ptr<Publisher> make_aws_publisher(AwsOptions options);

}  // namespace postrider
