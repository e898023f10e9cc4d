#pragma once
/// \file
/// A message together with everything that the inbox knows it by.

#include <optional>

#include <postrider/inbox.hpp>
#include <postrider/receiver_values.hpp>

namespace postrider::core {

struct Arrival {
  IncomingMessage message;
  std::optional<ReceivedEvent> event;  ///< absent: it cannot be decoded
  InboxMessage identity;               ///< always fit to be stored
  InboxPlace place;
};

/// `event` is what the decoder made of `message`. One whose names could not be stored counts as
/// undecodable, and an undecodable message is known by the hash of its bytes.
[[nodiscard]] Arrival identify(IncomingMessage message, std::optional<ReceivedEvent> event,
                               const ReceiverOptions& options);

}  // namespace postrider::core
