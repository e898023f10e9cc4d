#pragma once
/// \file
/// An event as headers and a body, in every `MessageFormat` and for every transport.
///
/// A publisher names its `Binding`, calls `wrap` and sends the result; it knows no format itself.
/// The event's own headers travel unchanged in every format, and with them the W3C trace context.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/event.hpp>
#include <postrider/message_format.hpp>

namespace postrider::publisher {

/// The topic, subject or stream of Debezium's outbox event router, as an `EventTemplate`.
inline constexpr std::string_view debezium_topic = "outbox.event.{aggregate_type}";

/// What differs between transports. Source: the protocol bindings of CloudEvents 1.0.2.
struct Binding {
  std::string_view attribute_prefix;  ///< before the name of a CloudEvents attribute
  bool percent_encodes = false;       ///< attribute values are reduced to printable ASCII
  /// Empty when the transport has fields of its own for id, type and content type. Otherwise all
  /// three become headers: `postrider-id`, `postrider-type` and this one.
  std::string_view content_type_header = {};
  bool content_type_attribute = false;  ///< binary mode also has `datacontenttype`
};

inline constexpr Binding amqp_binding{.attribute_prefix = "cloudEvents_"};
inline constexpr Binding http_binding{.attribute_prefix = "ce-", .percent_encodes = true};
inline constexpr Binding kafka_binding{.attribute_prefix = "ce_",
                                       .content_type_header = "content-type"};
inline constexpr Binding nats_binding{.attribute_prefix = "ce-",
                                      .percent_encodes = true,
                                      .content_type_header = "Content-Type",
                                      .content_type_attribute = true};
/// CloudEvents has no binding for Redis; stream fields are binary-safe, like Kafka's headers.
inline constexpr Binding redis_binding = kafka_binding;

struct Envelope {
  /// The event's own and ours. Where both have a name, ours stands.
  Headers headers;
  /// Attributes of CloudEvents' binary mode, named and encoded for the wire: a transport that
  /// escapes `headers` must not escape these again. No name is in both.
  Headers attributes;
  std::string content_type;             ///< of the body
  std::optional<std::string> document;  ///< the body, unless that is the payload

  /// Ownership: a view of this envelope or of `event`; payloads are not copied.
  [[nodiscard]] std::string_view body(const Event& event) const noexcept {
    return document ? *document : event.payload;
  }
};

/// The same event and options always give the same bytes, so retries are identical.
[[nodiscard]] Envelope wrap(const Event& event, const FormatOptions& format,
                            const Binding& binding);

/// `wrap` in two steps, for a client library that copies each header itself: building the map first
/// would cost a fifth of the rate. This one leaves `Envelope::headers` empty.
[[nodiscard]] Envelope wrap_body(const Event& event, const FormatOptions& format,
                                 const Binding& binding);
/// The same, in the memory of an envelope that it has filled before.
void wrap_body_into(const Event& event, const FormatOptions& format, const Binding& binding,
                    Envelope& envelope);
/// The views are valid during the call.
using HeaderSink = std::function<void(std::string_view name, std::string_view value)>;
/// Gives `sink` what `wrap` would have put into `Envelope::headers`, each name once.
void for_each_header(const Event& event, const Envelope& envelope, MessageFormat format,
                     const Binding& binding, const HeaderSink& sink);

/// `event` with the envelope's body as its payload and content type, for a transport that keeps the
/// event until its bytes have left. The same object when the body is the payload.
[[nodiscard]] std::shared_ptr<const Event> as_sent(std::shared_ptr<const Event> event,
                                                   const Envelope& envelope);

/// What a broker partitions by: TYPE/ID of the aggregate, or its id alone in Debezium's layout.
/// Nothing for an event without an aggregate.
[[nodiscard]] std::optional<std::string> partition_key(const Event& event, MessageFormat format);
/// The same, in the memory of `key`. Returns whether the event has one.
[[nodiscard]] bool write_partition_key(const Event& event, MessageFormat format, std::string& key);

/// Appends a sentence for each fault of `format`.
void check_format(const FormatOptions& format, std::vector<std::string>& faults);

}  // namespace postrider::publisher
