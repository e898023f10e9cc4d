#include "core/receiver/arrival.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include "base/timestamp_text.hpp"
#include "values/content_type_attribute.hpp"
#include "values/id_time.hpp"
#include "values/message_decoding.hpp"
#include "values/name_check.hpp"

namespace postrider::core {
namespace {

Result<void> check_storable(const ReceivedEvent& event) {
  constexpr std::size_t max_bytes = EventLimits().name_bytes;
  auto checked = check_name("the id", event.id, max_bytes);
  if (checked && !event.type.empty()) checked = check_name("the type", event.type, max_bytes);
  if (!event.aggregate) return checked;
  if (checked) checked = check_name("the aggregate's type", event.aggregate->type, max_bytes);
  return checked ? check_name("the aggregate's id", event.aggregate->id, max_bytes) : checked;
}

/// Returns the headers that are part of the content. Usually there are none: brokers add some that
/// differ between deliveries, such as a delivery count.
Headers content_headers(const ReceivedEvent& event, const IncomingMessage& message) {
  Headers content;
  if (event.payload.empty() && headers_are_data(message)) content = message.headers;
  std::erase_if(content, [](const auto& field) {
    return field.first.starts_with("postrider-") || field.first == "traceparent" ||
           field.first == "tracestate";
  });
  content.merge(distinguishing_parts(event, message));
  if (!event.id_scope.empty()) content["postrider-id-scope"] = event.id_scope;
  return content;
}

ContentHash hash_of(const ReceivedEvent& envelope, const std::string& payload, Headers headers,
                    const std::optional<Aggregate>& tenant = std::nullopt) {
  NewEvent content;
  content.type = envelope.type;
  // Stored receipts have the tenant in the place of a missing aggregate.
  content.aggregate = envelope.aggregate ? envelope.aggregate : tenant;
  content.content_type = hashed_content_type(envelope);
  content.headers = std::move(headers);
  content.payload = payload;
  return content_hash(content);
}

// With headers and properties: they may be all that tells two such messages apart.
ContentHash hash_of(const IncomingMessage& message) {
  NewEvent content;
  content.type = message.key;
  if (message.position.empty()) {
    content.headers = message.headers;
    for (const auto& [name, value] : message.properties)
      content.headers["postrider-property-" + name] = value;
  }
  content.payload = message.body;
  return content_hash(content);
}

InboxPlace inbox_place_of(const ReceivedEvent& event, VersionPolicy versions) {
  if (!event.aggregate) return {};
  const auto version = event.aggregate_version.value_or(InboxPlace::unchecked);
  const bool checked = versions != VersionPolicy::accept && version >= 0;
  return {aggregate_key(*event.aggregate), checked ? version : InboxPlace::unchecked};
}

std::optional<InboxMessage> former_receipt_of(const IncomingMessage& message,
                                              const ReceivedEvent& event,
                                              const ReceiverOptions& options) {
  const auto former = former_envelope(message);
  if (!former || !check_storable(*former)) return std::nullopt;
  if (former->id == event.id && former->type == event.type &&
      former->aggregate == event.aggregate && content_headers(event, message).empty()) {
    return std::nullopt;
  }
  // That id is not this message's, and without a body the receipt has nothing else to match.
  if (former->id != event.id && message.body.empty() && !message.redelivered) return std::nullopt;
  return InboxMessage{options.consumer, options.source, former->id,
                      hash_of(*former, message.body, {})};
}

/// The property `timestamp` and the id of a Redis entry begin with milliseconds since 1970.
bool was_sent_by(const IncomingMessage& message, std::int64_t time_ms) {
  const auto is_early_property = [&](const Headers::value_type& property) {
    const auto& [name, text] = property;
    std::int64_t sent_ms = 0;
    if (name == "timestamp" || name == "entry_id")
      std::from_chars(text.data(), text.data() + text.size(), sent_ms);
    return sent_ms > 0 && sent_ms <= time_ms;
  };
  const auto is_early_header = [&](const Headers::value_type& header) {
    const auto& [name, text] = header;
    if (name != "ce_time" && name != "ce-time" && name != "cloudEvents_time") return false;
    const auto sent = parse_timestamp(text);
    return sent && sent->time_since_epoch() <= std::chrono::milliseconds(time_ms);
  };
  return std::ranges::any_of(message.properties, is_early_property) ||
         std::ranges::any_of(message.headers, is_early_header);
}

}  // namespace

bool Arrival::predates(const ReceiptHorizon& horizon) const {
  if (horizon.id_time_ms == 0 && horizon.received_ms == 0) return false;
  if (const auto made = id_time_ms(identity.message_id)) return *made <= horizon.id_time_ms;
  return was_sent_by(message, horizon.received_ms);
}

InboxMessage Arrival::receipt() const {
  auto scoped = identity;
  if (!place.receipt_source.empty()) scoped.source = place.receipt_source;
  return scoped;
}

Arrival identify(IncomingMessage message, Result<ReceivedEvent> event,
                 const ReceiverOptions& options) {
  Arrival arrival;
  if (const auto usable = event ? check_storable(*event) : Result<void>(event.error())) {
    arrival.identity = {
        options.consumer, options.source, event->id,
        hash_of(*event, event->payload, content_headers(*event, message), tenant_of(message))};
    arrival.place = inbox_place_of(*event, options.versions);
    if (!event->id_scope.empty())
      arrival.place.receipt_source = name_for(options.source + '#' + event->id_scope);
    arrival.former_receipt = former_receipt_of(message, *event, options);
    arrival.event = std::move(event).value();
  } else {
    const auto hash = hash_of(message);
    auto id = message.position.empty() ? to_string(hash) : name_for(message.position);
    arrival.identity = {options.consumer, options.source, std::move(id), hash};
    arrival.fault = usable.error().message;
  }
  arrival.place.queue = options.queue;
  arrival.message = std::move(message);
  return arrival;
}

}  // namespace postrider::core
