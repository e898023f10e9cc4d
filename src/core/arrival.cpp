#include "core/arrival.hpp"

#include <utility>

#include "values/name_check.hpp"

namespace postrider::core {
namespace {

bool is_name(std::string_view text) {
  return check_name("a name", text, EventLimits().name_bytes).ok();
}

bool can_be_stored(const ReceivedEvent& event) {
  return is_name(event.id) && (event.type.empty() || is_name(event.type)) &&
         (!event.aggregate || (is_name(event.aggregate->type) && is_name(event.aggregate->id)));
}

// Without the headers: brokers add some that differ between deliveries, such as a delivery count.
ContentHash hash_of(const ReceivedEvent& event) {
  NewEvent content;
  content.type = event.type;
  content.aggregate = event.aggregate;
  content.content_type = event.content_type;
  content.payload = event.payload;
  return content_hash(content);
}

// With the headers: they may be all that tells two such messages apart.
ContentHash hash_of(const IncomingMessage& message) {
  NewEvent content;
  content.type = message.key;
  content.headers = message.headers;
  content.payload = message.body;
  return content_hash(content);
}

InboxPlace place_of(const ReceivedEvent& event, VersionPolicy versions) {
  if (!event.aggregate) return {};
  const auto version = event.aggregate_version.value_or(InboxPlace::unchecked);
  const bool checked = versions != VersionPolicy::accept && version >= 0;
  return {aggregate_key(*event.aggregate), checked ? version : InboxPlace::unchecked};
}

}  // namespace

Arrival identify(IncomingMessage message, std::optional<ReceivedEvent> event,
                 const ReceiverOptions& options) {
  Arrival arrival;
  if (event && can_be_stored(*event)) {
    arrival.identity = {options.consumer, options.source, event->id, hash_of(*event)};
    arrival.place = place_of(*event, options.versions);
    arrival.event = std::move(event);
  } else {
    const auto hash = hash_of(message);
    arrival.identity = {options.consumer, options.source, to_string(hash), hash};
  }
  arrival.message = std::move(message);
  return arrival;
}

}  // namespace postrider::core
