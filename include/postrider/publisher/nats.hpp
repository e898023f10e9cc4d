#pragma once
/// \file
/// NATS JetStream as destination, over libnats: asynchronous, each message acknowledged by its
/// stream. The headers and what each outcome means: docs/integrations/nats.md.

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/nats.hpp>
#include <postrider/message_format.hpp>
#include <postrider/publisher.hpp>

namespace postrider {

struct NatsOptions : NatsConnectionOptions {
  /// Template: {type}, {aggregate_type}, {aggregate_id} and {header:NAME} are replaced. Empty:
  /// "{type}", or Debezium's name in its format.
  std::string subject;
  std::string stream;       ///< the only stream that may store the messages; empty: any
  bool deduplicate = true;  ///< sends Nats-Msg-Id, so that the stream drops retries
  FormatOptions format;
  std::size_t window = 1000;
  /// Also sends to a stream with memory storage, which loses confirmed messages when its servers
  /// stop. Otherwise such a stream is unavailable, if the user may see its settings.
  bool allow_loss = false;
};

/// Every fault of `options` at once, one sentence each. The password is in none of them.
[[nodiscard]] std::vector<std::string> validate(const NatsOptions& options);

/// Nothing is connected before the first submit, which also reports invalid options.
///
/// Blocking: while the server does not read, any call may take `connect_timeout` beyond its
///   deadline. The first message for a stream also waits while the stream is looked up.
[[nodiscard]] std::unique_ptr<Publisher> make_nats_publisher(NatsOptions options);

}  // namespace postrider
