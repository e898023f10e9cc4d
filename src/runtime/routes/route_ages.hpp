#pragma once
/// \file
/// Since when each stored route has taken every event that its filter matches.
///
/// The time is the field `since` of the route's JSON. An older version drops it whenever it stores
/// the routes, so the field never outlives a change that this version has not seen.

#include <map>
#include <string>

#include <postrider/route.hpp>

#include "tables/tables.hpp"

namespace postrider::runtime {

struct AgedRoute {
  Route route;
  Timestamp since;  ///< Each matching event that was routed later has been given to the route.
};

using AgedRoutes = std::map<std::string, AgedRoute>;

/// Returns the encoded routes `text` with their times, to be stored in this transaction.
/// Requires: all partitions are locked.
[[nodiscard]] Result<std::string> with_route_ages(Tables& tables, const std::string& text);

/// Leaves out the routes that may skip a matching event, such as those with a unique key.
[[nodiscard]] Result<AgedRoutes> read_aged_routes(Tables& tables);

}  // namespace postrider::runtime
