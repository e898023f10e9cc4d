#pragma once
/// \file
/// The routes that C++ apps, and the relays beside them, keep in the database for each other. See
/// docs/internals/library.md. A database without an app has none.

#include <map>
#include <string>
#include <vector>

#include <postrider/route.hpp>

namespace postrider {

/// The routes of an app's handlers, or those that a relay has besides.
struct RouteGroup {
  std::vector<Route> routes;  ///< Their destinations are not stored.
  std::string program;        ///< the executable that has the handlers; empty for a relay
  /// Until this time, in milliseconds of the database's clock, the relay asks for the leases.
  std::int64_t asks_until_ms = 0;

  [[nodiscard]] bool has_handlers() const { return !program.empty(); }
};

/// By owner.
using StoredRoutes = std::map<std::string, RouteGroup>;

/// All relays of the program count as one owner.
inline constexpr const char* program_relays = "postrider relay";

[[nodiscard]] bool has_route(const std::vector<Route>& routes, const std::string& name);

/// Returns JSON. `only_routes` leaves out what does not affect routing, for a comparison.
[[nodiscard]] std::string encode_stored_routes(const StoredRoutes& stored,
                                               bool only_routes = false);
/// An empty text has no routes.
[[nodiscard]] Result<StoredRoutes> decode_stored_routes(const std::string& text);

}  // namespace postrider
