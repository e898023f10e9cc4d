#pragma once
/// \file
/// A migration stores the routes of its configuration, so that their events wait for the relay.

#include <string>
#include <vector>

#include "runtime/session/session.hpp"
#include "values/route_registry.hpp"

namespace postrider::runtime {

/// Returns the names of the routes that it has stored. It takes no lock if there is nothing to do.
[[nodiscard]] Result<std::vector<std::string>> register_routes(const Session& session,
                                                               Deadline deadline);

/// Returns the routes that this very file has registered and no longer has, if no process has ever
/// had them. Another service's file says nothing about them.
[[nodiscard]] std::vector<std::string> withdrawn_routes(const Session& session,
                                                        const RouteRegistry& registry);

}  // namespace postrider::runtime
