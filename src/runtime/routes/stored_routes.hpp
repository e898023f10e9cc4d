#pragma once
/// \file
/// Reads and changes the stored routes.

#include <functional>

#include "tables/tables.hpp"
#include "values/stored_routes.hpp"

namespace postrider::runtime {

/// Returns none if the table is missing or not granted.
[[nodiscard]] Result<StoredRoutes> read_stored_routes(Tables& tables);

/// Stores what `change` makes of the routes. If a route differs, all leases get new fencing tokens,
/// so that no event is settled by the old routes after the commit.
/// Requires: `tables` is a transaction that has read nothing yet.
[[nodiscard]] Result<StoredRoutes> change_stored_routes(
    Tables& tables, const std::function<Result<void>(StoredRoutes&)>& change);

/// A database that comes from version 0.4.0 or earlier may have had a relay that stored no routes.
/// This adds its publishing routes, as far as the history knows them, unless routes are stored.
[[nodiscard]] Result<void> add_last_relay(Tables& tables, StoredRoutes& stored);

}  // namespace postrider::runtime
