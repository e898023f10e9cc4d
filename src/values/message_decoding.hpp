#pragma once
/// \file
/// What the receiver needs to know about decoding, beside `decode_message` and `make_decoder`.

#include <optional>
#include <string>

#include <postrider/receiver_values.hpp>

namespace postrider {

/// Returns `bytes` if they are a valid name. Otherwise returns a name that is derived from them.
[[nodiscard]] std::string name_for(std::string bytes);

/// Whether the headers of `message` are the fields of a Redis entry, which hold its data.
[[nodiscard]] bool headers_are_data(const IncomingMessage& message);

/// Returns what else two messages must share to be copies, where their id is of a kind that other
/// producers reuse. Two messages that differ only in this are in conflict.
[[nodiscard]] Headers distinguishing_parts(const ReceivedEvent& event,
                                           const IncomingMessage& message);

/// Returns the broker's key in the form of an aggregate, if it names a tenant and gives no order.
[[nodiscard]] std::optional<Aggregate> tenant_of(const IncomingMessage& message);

/// Returns the id, type and aggregate that version 0.1 read from `message`. Its receipts are
/// stored under these.
[[nodiscard]] std::optional<ReceivedEvent> former_envelope(const IncomingMessage& message);

}  // namespace postrider
