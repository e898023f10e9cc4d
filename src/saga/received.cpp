#include <postrider/saga/received.hpp>

#include <cctype>

#include "base/text.hpp"
#include "core/sagas/saga_decisions.hpp"

namespace postrider {

Event saga_message(const ReceivedEvent& received) {
  const auto id = Uuid::parse(received.id);
  Event event;
  const auto kind = received.id_scope.empty() ? "event" : "event/" + received.id_scope;
  event.id = EventId(id ? *id : *Uuid::parse(core::derived_id(received.id, received.type, kind)));
  event.aggregate = received.aggregate;
  event.type = received.type;
  event.payload = received.payload;
  event.content_type = received.content_type;
  event.headers = received.headers;
  return event;
}

Result<Event> saga_webhook(const WebhookKeys& keys, const Headers& headers, std::string_view body,
                           const Clock& clock) {
  ReceivedEvent received;
  for (const auto& [name, value] : headers)
    received.headers[lower_case(name)] = value;
  const auto header = [&](std::string_view name) { return saga_header_of(received.headers, name); };
  received.id = header("webhook-id");
  const auto verified = keys.verify(
      {received.id, header("webhook-timestamp"), header("webhook-signature")}, body, clock.wall());
  if (!verified) return verified.error();
  received.type = header("postrider-type");
  if (received.type.empty())
    return core::invalid_saga_message(
        "the request lacks the header postrider-type. Use the plain format.");
  received.content_type = header("content-type");
  received.payload = body;
  return saga_message(received);
}

int webhook_status(const Error& error) noexcept {
  if (error.code == ErrorCode::auth_failed) return 401;
  if (error.disposition == Disposition::reject) return 422;
  return error.code == ErrorCode::unavailable ? 503 : 500;
}

}  // namespace postrider
