#pragma once
/// \file
/// A message together with everything that the inbox knows it by.

#include <optional>
#include <string>

#include <postrider/inbox.hpp>
#include <postrider/receiver_values.hpp>

namespace postrider::core {

struct Arrival {
  IncomingMessage message;
  std::optional<ReceivedEvent> event;  ///< absent: it cannot be decoded
  InboxMessage identity;               ///< always fit to be stored
  InboxPlace place;
  std::string fault;  ///< why it cannot be decoded
  /// The receipt that version 0.1 would have written for it, if that differs from `receipt()`.
  std::optional<InboxMessage> former_receipt;

  /// The same as `identity`, but its source includes the scope of the id.
  [[nodiscard]] InboxMessage receipt() const;
  /// Whether the message is old enough to have had one of the purged receipts. That is judged by
  /// the time in its id, or else by the time that the broker or a CloudEvent states.
  [[nodiscard]] bool predates(const ReceiptHorizon& horizon) const;
};

/// `event` is what the decoder made of `message`. One whose names could not be stored counts as
/// undecodable. An undecodable message is known by its position, or else by the hash of its bytes.
[[nodiscard]] Arrival identify(IncomingMessage message, Result<ReceivedEvent> event,
                               const ReceiverOptions& options);

}  // namespace postrider::core
