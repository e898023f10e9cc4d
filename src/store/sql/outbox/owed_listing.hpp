#pragma once
/// \file
/// Finds owed events for the list of deliveries and for the purgers.

#include <cstdint>
#include <vector>

#include <postrider/retention.hpp>

#include "store/sql/connection.hpp"
#include "store/sql/outbox/listing_span.hpp"

namespace postrider::store {

/// The generation in the `DeliveryPlace` of an owed event. Within one event, those come first.
inline constexpr std::int32_t owed_generation = 0;

/// Merges the owed events of `span` into the stored deliveries of `page`, up to the filter's limit.
Result<void> add_owed_deliveries(Session& session, const DeliveryFilter& filter,
                                 const DeliverySpan& span, Timestamp now, DeliveryPage& page);

/// Returns the events of the request's slice that must stay for a route, in ascending order.
Result<std::vector<std::int64_t>> owed_in_slice(Session& session, const PurgeRequest& request);

}  // namespace postrider::store
