#pragma once
/// \file
/// Writes events, which jobs have too.

#include <optional>
#include <span>
#include <string>

#include "client/call.hpp"

namespace postrider::client {

/// An idempotency key with the hash of what the caller has asked for, which has no trace context.
struct RequestKey {
  IdempotencyKey key;
  ContentHash hash;
};

[[nodiscard]] std::optional<RequestKey> key_of(const NewEvent& event, const std::string& scope,
                                               const std::optional<std::string>& key);

/// Gives the event an id and the thread's trace context, and checks it.
void complete(NewEvent& event, const EventLimits& limits);

/// Writes events that have ids. The delay is for those without a time of their own.
void write_events(store::Session& session, std::span<const NewEvent> events,
                  std::optional<milliseconds> delay = std::nullopt);

/// Whether a text column can hold the payload.
[[nodiscard]] bool is_text(std::string_view payload);

}  // namespace postrider::client
