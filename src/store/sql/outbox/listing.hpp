#pragma once
/// \file
/// Pages of events and deliveries for people. Each function runs in the caller's transaction.

#include <optional>

#include <postrider/listing.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store {

Result<EventPage> list_events(Session& session, const EventFilter& filter, Timestamp now);
Result<std::optional<EventDetail>> show_event(Session& session, const EventId& id,
                                              bool with_payload);
Result<DeliveryPage> list_deliveries(Session& session, const DeliveryFilter& filter, Timestamp now);

}  // namespace postrider::store
