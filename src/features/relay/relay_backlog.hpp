#pragma once
/// \file
/// What `postrider relay` asks the database about deliveries that it does not send itself.

#include <postrider/relay.hpp>

#include "cli/session.hpp"
#include "features/relay/relay_summary.hpp"

namespace postrider::cli {

/// Tells whether events or deliveries are still due after a drain, either because it was stopped
/// or because a route is paused.
[[nodiscard]] Result<bool> is_work_left(const Session& session, const DrainReport& drain,
                                        const PausedRoutes& paused);

}  // namespace postrider::cli
