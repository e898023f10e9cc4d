#pragma once
/// \file
/// Lets the handler of a `Receiver`, or of an HTTP endpoint, feed an orchestrator or a participant:
///
///     return participant.handle(connection, postrider::saga_message(received));
///
/// Thread safety: functions without state.

#include <string_view>

#include <postrider/event.hpp>
#include <postrider/receiver_values.hpp>
#include <postrider/webhook.hpp>

namespace postrider {

/// An id that is not a UUID becomes one that is the same for every delivery of the message.
[[nodiscard]] Event saga_message(const ReceivedEvent& received);

/// Verifies and reads a request that an HTTP route has sent in the plain format. Names of headers
/// may have any case. The signature covers id, time and body; only TLS protects the other headers.
///
/// Errors: `auth_failed`, also when there are no `keys`; `invalid_argument` without a type.
[[nodiscard]] Result<Event> saga_webhook(const WebhookKeys& keys, const Headers& headers,
                                         std::string_view body,
                                         const Clock& clock = system_clock());

/// The status for a request that could not be read or handled: 401, 422 for a final error, 503
/// while the database is down, else 500. A refusal is no error: it is a reply, and its status 2xx.
[[nodiscard]] int webhook_status(const Error& error) noexcept;

}  // namespace postrider
