#pragma once
/// \file
/// Which routes were in force when. A delivery that succeeds at once has no row, so this history is
/// what tells which routes took an event.

#include <optional>
#include <string>
#include <vector>

#include <postrider/route.hpp>

#include "tables/tables.hpp"

namespace postrider::inspect {

/// Only the name and the filter of `route`, and whether it has a job, are stored.
struct RecordedRoute {
  Route route;
  std::string address;  ///< without secrets
};

using RecordedRoutes = std::vector<RecordedRoute>;

/// Records that `routes` have been in force since `started_at`, unless they are the latest record.
/// The writes are queued, and `tokens` is `ReportFence::tokens`.
Result<void> record_routes(Tables& tables, const RecordedRoutes& routes, const std::string& relay,
                           Timestamp started_at, std::int64_t tokens);

/// Returns nothing if no routes were recorded for that time, or if their table is unavailable.
Result<std::optional<RecordedRoutes>> routes_at(Tables& tables, Timestamp time);
/// Tells whether the latest record proves that `outbox_stored_routes` has had a row.
Result<bool> had_stored_routes(Tables& tables);

}  // namespace postrider::inspect
