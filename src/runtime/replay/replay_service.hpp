#pragma once
/// \file
/// Finds the replays of a process's own routes and runs them, beside a looping relay.

#include <memory>
#include <string_view>

#include "runtime/replay/archive_file.hpp"
#include "runtime/replay/replay.hpp"
#include "runtime/routes/backfills.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::observe {
class Log;
}

namespace postrider::runtime {

/// Returns why `route` cannot have a replay, or an empty string.
[[nodiscard]] std::string_view replay_obstacle(const Route& route);
[[nodiscard]] replay::ArchiveSource archive_source_of(const config::Settings& settings);

/// Returns a service that polls for replays and sends up to four at a time, or null if no route can
/// have a replay. Stopping it stores their progress and releases their leases.
///
/// Ownership: borrows `log`. Requires: `session` has the secrets of the routes.
[[nodiscard]] std::shared_ptr<service::Service> replay_service(const Session& session,
                                                               observe::Log& log);

/// Returns the backfill that does the rest of a replay to a job route.
[[nodiscard]] BackfillRequest backfill_of(const replay::Replay& row);
/// Returns a service that gives the running replays of version 0.7.0 to the session's job routes
/// their backfills, and then ends. It is null without job routes. Ownership: borrows `session`.
[[nodiscard]] std::shared_ptr<service::Service> former_job_replays_service(const Session& session);

}  // namespace postrider::runtime
