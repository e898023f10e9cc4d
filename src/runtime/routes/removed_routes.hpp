#pragma once
/// \file
/// Finds deliveries that wait for a route which is no longer configured.

#include <memory>
#include <vector>
#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

/// Routes that have left the configuration while deliveries of theirs wait.
[[nodiscard]] std::vector<Finding> diagnose_removed_routes(const Session& session,
                                                           const Status& status);

/// Logs a warning for each route that has open deliveries and is no longer configured. Counting
/// reads the whole table, so it runs beside the relay, for at most `timeout`.
/// Ownership: borrows `session` and `log`.
[[nodiscard]] std::shared_ptr<service::Service> removed_routes_service(const Session& session,
                                                                       observe::Log& log,
                                                                       milliseconds timeout);

}  // namespace postrider::runtime
