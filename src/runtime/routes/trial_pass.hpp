#pragma once
/// \file
/// `--to` tries a destination out. It must not take the events of a route that a file has declared,
/// and a single pass with it must not leave a route behind.

#include <string>

#include "runtime/session/session.hpp"
#include "values/route_registry.hpp"

namespace postrider::runtime {

[[nodiscard]] bool has_route_from_flag(const Session& session);

/// Gives the route of `--to` another name if its own means another destination. Returns a sentence
/// that tells the user so, or an empty text.
[[nodiscard]] Result<std::string> set_trial_aside(Session& session, bool loops);

/// Beside an app, even a single pass stores its route, or the app would pass over its events.
[[nodiscard]] bool should_store_trial(const RouteRegistry& registry, const std::string& route);

}  // namespace postrider::runtime
