#include "connectors/amqp/amqp_message.hpp"

#include <fmt/format.h>

#include "connectors/common/envelope.hpp"
#include "connectors/common/message_limits.hpp"

namespace postrider::amqp {
namespace {

constexpr std::size_t most_short_string = 255;

// frame header and end mark; class, weight, body size, flags; delivery mode and timestamp
constexpr std::size_t fixed_bytes = (7 + 1) + (2 + 2 + 8 + 2) + (1 + 8);

std::size_t short_string_bytes(std::string_view text) {
  return 1 + text.size();
}

std::size_t table_bytes(const Headers& headers) {
  std::size_t bytes = 4;
  for (const auto& [name, value] : headers)
    bytes += short_string_bytes(name) + 1 + 4 + value.size();
  return bytes;
}

Result<void> check_short_strings(const OutgoingMessage& message) {
  if (auto fits =
          publisher::check_bytes("The routing key", message.routing_key.size(), most_short_string);
      !fits) {
    return fits;
  }
  if (auto fits =
          publisher::check_bytes("The event's type", message.event->type.size(), most_short_string);
      !fits) {
    return fits;
  }
  if (auto fits = publisher::check_bytes("The content type", message.event->content_type.size(),
                                         most_short_string);
      !fits) {
    return fits;
  }
  for (const auto& [name, value] : message.headers) {
    if (auto fits = publisher::check_bytes("A header's name", name.size(), most_short_string);
        !fits) {
      return fits;
    }
  }
  return {};
}

// RabbitMQ reads these two as arrays of additional routing keys, and closes the channel when one
// is a string.
Result<void> check_reserved_headers(const Headers& headers) {
  for (const std::string_view name : {"CC", "BCC"}) {
    if (!headers.contains(name)) continue;
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 fmt::format("RabbitMQ reserves the header {} for routing keys and does not accept "
                             "it as a string. Give the header another name.",
                             name),
                 "amqp", ""};
  }
  return {};
}

Result<void> check(const OutgoingMessage& message, std::size_t frame_max) {
  if (auto allowed = check_reserved_headers(message.headers); !allowed) return allowed;
  if (auto fits = publisher::check_bytes("The payload", message.event->payload.size(),
                                         EventLimits::most_payload_bytes);
      !fits) {
    return fits;
  }
  if (auto fits = check_short_strings(message); !fits) return fits;
  return publisher::check_bytes("The frame of headers and properties", header_frame_bytes(message),
                                frame_max);
}

}  // namespace

std::size_t header_frame_bytes(const OutgoingMessage& message) {
  return fixed_bytes + short_string_bytes(message.event->content_type) +
         table_bytes(message.headers) + short_string_bytes(message.message_id) +
         short_string_bytes(message.event->type) + short_string_bytes(app_id);
}

Result<OutgoingMessage> prepare(const Message& message, const EventTemplate& routing_key,
                                const FormatOptions& format, std::size_t frame_max, Instant now) {
  auto key = routing_key.render(*message.event);
  if (!key) return std::move(key).error();
  auto envelope = publisher::wrap(*message.event, format, publisher::amqp_binding);
  envelope.headers.merge(envelope.attributes);
  OutgoingMessage outgoing{message.attempt,
                           publisher::as_sent(message.event, envelope),
                           message.event->id.value().to_string(),
                           std::move(key).value(),
                           std::move(envelope.headers),
                           now + message.timeout};
  if (auto fits = check(outgoing, frame_max); !fits) return std::move(fits).error();
  return outgoing;
}

}  // namespace postrider::amqp
