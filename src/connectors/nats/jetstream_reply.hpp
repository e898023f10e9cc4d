#pragma once
/// \file
/// The JSON documents with which JetStream replies. Any subscriber can reply, so nothing about them
/// is taken for granted.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/outcome.hpp>

#include "connectors/nats/nats_packet.hpp"

namespace postrider::nats {

/// Of the reply to a publish. The acknowledgement of a duplicate is a confirmation. It must name
/// `stream`, unless that is empty.
[[nodiscard]] Outcome outcome_of_ack(const Packet& reply, std::string_view stream);

struct StreamSettings {
  bool in_memory = false;
  std::vector<std::string> subjects;  ///< They may have wildcards.
};

/// Reads the reply to STREAM.INFO.
[[nodiscard]] Result<StreamSettings> stream_settings_of(const Packet& reply);

/// The body of STREAM.NAMES that asks for the stream of `subject`.
[[nodiscard]] std::string stream_names_request(const std::string& subject);
/// The first name in the reply to it. It is empty if there is none.
[[nodiscard]] Result<std::string> first_stream_name(const Packet& reply);

struct ConsumerState {
  bool explicit_pull = false;  ///< a pull consumer that wants each message acknowledged
  bool headers_only = false;   ///< Its messages come without their bodies.
  milliseconds ack_wait{0};
  std::int64_t max_deliver = 0;  ///< not positive: no limit
  std::int64_t max_ack_pending = 0;
  std::int64_t ack_pending = 0;
  std::int64_t waiting_requests = 0;
  std::int64_t max_batch = 0;   ///< of a pull request; 0: no limit
  milliseconds max_expires{0};  ///< likewise
  bool filtered = false;        ///< it skips some subjects of its stream
  std::int64_t undelivered = 0;
  std::int64_t deliveries = 0;     ///< so far, with redeliveries
  std::int64_t last_sequence = 0;  ///< the highest of the stream that was delivered
};

/// Of the reply to CONSUMER.INFO.
[[nodiscard]] Result<ConsumerState> consumer_state_of(const Packet& reply);

/// The body of CONSUMER.MSG.NEXT.
[[nodiscard]] std::string pull_request(std::size_t batch, milliseconds expiry);
/// Errors: `status` ends a pull request for another reason than a lack of messages.
[[nodiscard]] Result<void> check_pull_status(const Packet& status);

}  // namespace postrider::nats
