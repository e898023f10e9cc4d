#pragma once
/// \file
/// What a broker hands to its consumer: the values of the seam in consumer.hpp.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <postrider/event.hpp>

namespace postrider {

/// Names one delivery of a message. A consumer never reuses a tag, so a redelivery has a new one.
struct MessageTag {
  std::uint64_t connection = 0;  ///< counts the successful calls of `open`, from 1
  std::uint64_t number = 0;      ///< unique within the connection
  friend auto operator<=>(const MessageTag&, const MessageTag&) = default;
};

/// A message as the broker has it. Nothing of it has been validated.
struct IncomingMessage {
  MessageTag tag;
  /// With the transport's own escaping undone. A transport that has properties for the id, the
  /// type or the content type reports them as `postrider-id`, `postrider-type` and `content-type`.
  Headers headers;
  std::string body;
  std::string key;             ///< the partition key, where the broker has one
  bool redelivered = false;    ///< it may have been delivered before, and killed its receiver
  bool last_delivery = false;  ///< the broker will not deliver it again, acknowledged or not
  std::string topic = {};      ///< the topic, subject, routing key, stream or queue
  /// Where the broker keeps it: the same for every delivery, and for no other message. It is empty
  /// if the broker has no such thing.
  std::string position = {};
  Headers properties = {};  ///< what the broker itself knows, such as a partition or a timestamp

  /// What it counts for in `Room::bytes`.
  [[nodiscard]] std::size_t bytes() const noexcept {
    std::size_t sum = body.size() + key.size() + topic.size() + position.size();
    for (const auto& [name, value] : headers)
      sum += name.size() + value.size();
    for (const auto& [name, value] : properties)
      sum += name.size() + value.size();
    return sum;
  }
};

/// How much more the caller of `poll` can hold.
struct Room {
  std::size_t messages = 0;
  std::size_t bytes = 0;

  [[nodiscard]] bool any() const noexcept { return messages > 0 && bytes > 0; }
  /// The last message may exceed the bytes that are left, or a large one would never fit.
  /// Requires: `any()`.
  void take(const IncomingMessage& message) noexcept {
    const std::size_t size = message.bytes();
    --messages;
    bytes -= size < bytes ? size : bytes;
  }
};

struct ConsumerBatch {
  /// Unacknowledged messages of earlier batches that now belong to another consumer.
  std::vector<MessageTag> revoked;
  std::vector<IncomingMessage> messages;  ///< in the broker's order
  /// How many messages were deleted at the broker before anybody had acknowledged them.
  std::size_t vanished = 0;
  /// The broker is about to revoke messages, and waits for `Consumer::finish_handover`.
  bool handover = false;

  [[nodiscard]] bool empty() const noexcept {
    return revoked.empty() && messages.empty() && vanished == 0 && !handover;
  }
};

}  // namespace postrider
