#pragma once
/// \file
/// How every command finds the route that a user means. A route is configured or stored, and a
/// subscriber is also known by the name that the code gives it. A route's own name comes first.

#include <optional>
#include <string>
#include <vector>

#include "runtime/session/session.hpp"
#include "values/stored_routes.hpp"

namespace postrider::cli {

struct FoundRoute {
  Route route;  ///< A stored route's destination is only the name of its owner.
  const config::RouteSettings* configured = nullptr;  ///< It is null if the route is only stored.
};

/// Returns the configured routes, and then those that are only stored. It borrows `settings`.
[[nodiscard]] std::vector<FoundRoute> known_routes(const config::Settings& settings,
                                                   const StoredRoutes& stored);

/// The database is asked only if the configuration lacks the name.
/// Errors: `invalid_argument`, which suggests a similar name, or that of the database.
[[nodiscard]] Result<FoundRoute> find_route(const runtime::Session& session,
                                            const std::string& name);

/// Fails as `find_route` does, unless `name` is empty, or is that of a retired route which is
/// paused or has work left.
[[nodiscard]] Result<void> check_route_exists(const runtime::Session& session,
                                              const std::string& name);

/// Returns the name under which the work of `name` is stored, for commands that also serve retired
/// routes. An unknown name stays as it is.
[[nodiscard]] Result<std::string> route_name_of(const runtime::Session& session,
                                                const std::string& name);
/// The same for a filter that may be absent.
[[nodiscard]] Result<std::optional<std::string>> route_filter_of(
    const runtime::Session& session, const std::optional<std::string>& name);

/// Returns a subscriber's name in the code, or the name of any other route.
[[nodiscard]] const std::string& shown_name(const Route& route);
/// Returns "subscriber invoice" or "route orders".
[[nodiscard]] std::string route_in_words(const Route& route);

}  // namespace postrider::cli
