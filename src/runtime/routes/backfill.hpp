#pragma once
/// \file
/// Without apps, the first relay of a database would find all its events unrouted. A backfill gives
/// that relay's routes the events that apps have routed so far.
///
/// Requires: `tables` is the transaction of `change_registry`.

#include "runtime/routes/stored_routes.hpp"

namespace postrider::runtime {

/// Owes the next page of events to the group's routes.
/// Requires: nothing has been sent on these routes.
[[nodiscard]] Result<void> advance_backfill(Tables& tables, RouteGroup& group);

}  // namespace postrider::runtime
