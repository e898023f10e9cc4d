#pragma once
/// \file
/// What `postrider relay` asks the database about deliveries that it does not send itself.

#include <memory>

#include <postrider/relay.hpp>

#include "cli/session.hpp"
#include "features/relay/relay_summary.hpp"
#include "observe/log.hpp"
#include "service/service.hpp"

namespace postrider::cli {

/// Logs a warning for each route that has open deliveries and is no longer configured. Counting
/// reads the whole table, so it runs beside the relay, for at most `timeout`.
/// Ownership: borrows `session` and `log`.
[[nodiscard]] std::shared_ptr<service::Service> removed_routes_service(const Session& session,
                                                                       observe::Log& log,
                                                                       milliseconds timeout);

/// Tells whether events or deliveries are still due after a drain, either because it was stopped
/// or because a route is paused.
[[nodiscard]] Result<bool> is_work_left(const Session& session, const DrainReport& drain,
                                        const PausedRoutes& paused);

}  // namespace postrider::cli
