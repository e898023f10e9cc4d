#include <postrider/saga/received.hpp>

#include "core/saga_machine.hpp"

namespace postrider {

Event saga_message(const ReceivedEvent& received) {
  const auto id = Uuid::parse(received.id);
  Event event;
  event.id =
      EventId(id ? *id : *Uuid::parse(core::derived_id(received.id, received.type, "event")));
  event.aggregate = received.aggregate;
  event.type = received.type;
  event.payload = received.payload;
  event.content_type = received.content_type;
  event.headers = received.headers;
  return event;
}

}  // namespace postrider
