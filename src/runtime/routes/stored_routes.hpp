#pragma once
/// \file
/// Reads and changes the stored routes.

#include <functional>

#include "tables/tables.hpp"
#include "values/stored_routes.hpp"

namespace postrider::runtime {

/// Returns none before the first migration, and for a role that may not read them.
[[nodiscard]] Result<StoredRoutes> read_stored_routes(Tables& tables);

/// Stores what `change` makes of the routes. If a route differs, all leases get new fencing tokens,
/// so that no event is settled by the old routes after the commit. Use `change_registry` instead.
/// Requires: `tables` is a transaction that has read nothing yet.
[[nodiscard]] Result<StoredRoutes> change_stored_routes(
    Tables& tables, const std::function<Result<void>(StoredRoutes&)>& change);

}  // namespace postrider::runtime
