#pragma once
/// \file
/// Lets the handler of a `Receiver` feed an orchestrator or a participant:
///
///     return participant.handle(connection, postrider::saga_message(received));
///
/// Thread safety: a function without state.

#include <postrider/event.hpp>
#include <postrider/receiver_values.hpp>

namespace postrider {

/// An id that is not a UUID becomes one that is the same for every delivery of the message.
[[nodiscard]] Event saga_message(const ReceivedEvent& received);

}  // namespace postrider
