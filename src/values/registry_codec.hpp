#pragma once
/// \file
/// Converts between the registry and the two cells of `outbox_stored_routes`, which the last
/// release reads after a rollback. The cell `routes` lists the definitions by owner. The cell
/// `states` has the rest of each record, and the transfers.

#include <string>

#include "values/route_registry.hpp"
#include "values/stored_routes.hpp"

namespace postrider {

[[nodiscard]] StoredRoutes stored_routes_of(const RouteRegistry& registry);
[[nodiscard]] std::string encode_route_states(const RouteRegistry& registry);
/// Replaces the fields from `routes` to `forgotten_filters`. An empty text has no states.
[[nodiscard]] Result<void> decode_registry(const StoredRoutes& stored, const std::string& states,
                                           RouteRegistry& registry);

/// A bare `Relay` is given the side routes under this owner, which is never stored.
inline constexpr const char* side_routes_owner = "@sides";
/// Returns the cell `routes` with the side routes of `states`, which is all that a reader needs.
[[nodiscard]] std::string with_side_routes(const std::string& routes, const std::string& states);

/// These two convert the fields of a holder that have no column.
[[nodiscard]] std::string encode_definition(const RouteHolder& holder);
[[nodiscard]] Result<void> decode_definition(const std::string& text, RouteHolder& holder);

}  // namespace postrider
