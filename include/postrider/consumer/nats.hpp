#pragma once
/// \file
/// A client of a durable pull consumer of JetStream. See docs/integrations/nats.md.

#include <memory>
#include <string>
#include <vector>

#include <postrider/broker/nats.hpp>
#include <postrider/consumer.hpp>

namespace postrider {

struct NatsConsumerOptions : NatsConnectionOptions {
  std::string stream;
  std::string consumer;  ///< must exist, with explicit acknowledgements
  /// At most a third of the consumer's ack_wait; 100 ms to 10 min.
  milliseconds progress_interval{1'000};
  /// Only one client reads at a time. If it finds unacknowledged messages, it reads nothing until
  /// they are due again, so that their successors do not overtake them.
  bool ordered = true;
};

/// Every fault of `options` at once, one sentence each. The password is in none of them.
[[nodiscard]] std::vector<std::string> validate(const NatsConsumerOptions& options);

/// Nothing is connected before `open`, which also reports invalid options.
[[nodiscard]] std::unique_ptr<Consumer> make_nats_consumer(NatsConsumerOptions options);

}  // namespace postrider
