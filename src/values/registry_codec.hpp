#pragma once
/// \file
/// Converts between the registry and the two cells of `outbox_stored_routes`, which daemons of the
/// last release read and write too. The cell `routes` lists the definitions by owner, and is all
/// that a bare `Relay` reads. The cell `states` has the rest of each record, and the transfers.

#include <string>

#include "values/route_registry.hpp"
#include "values/stored_routes.hpp"

namespace postrider {

[[nodiscard]] StoredRoutes stored_routes_of(const RouteRegistry& registry);
[[nodiscard]] std::string encode_route_states(const RouteRegistry& registry);
/// Replaces the fields from `routes` to `precedes_relay`. An empty text has no states.
[[nodiscard]] Result<void> decode_registry(const StoredRoutes& stored, const std::string& states,
                                           RouteRegistry& registry);

/// These two convert the fields of a holder that have no column.
[[nodiscard]] std::string encode_definition(const RouteHolder& holder);
[[nodiscard]] Result<void> decode_definition(const std::string& text, RouteHolder& holder);

}  // namespace postrider
