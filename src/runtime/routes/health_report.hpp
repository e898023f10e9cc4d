#pragma once
/// \file
/// Reads what needs an operator: routes whose destination is in trouble, and stuck sagas.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "observe/route_health.hpp"
#include "tables/tables.hpp"

namespace postrider::inspect {

/// The values of `RouteHealth::state`.
namespace route_state {
inline constexpr std::string_view down = "down";
inline constexpr std::string_view failing = "failing";  ///< it answers, and refuses most messages
inline constexpr std::string_view throttled = "throttled";
}  // namespace route_state

/// A route that is behind has a row of its own, under its name with this prefix. It is stored as
/// throttled without a probe time, which readers of outages pass over.
inline constexpr std::string_view behind_prefix = "behind:";

using observe::RouteHealth;

struct StuckSagas {
  std::string saga;
  std::string state;  ///< empty if it is not known
  std::string reason;
  std::int64_t instances = 0;
};

struct HealthReport {
  std::vector<RouteHealth> routes;
  std::optional<std::vector<StuckSagas>> sagas;  ///< not set if the role may not read them
  std::vector<RouteHealth> behind = {};          ///< healthy, but slower than their events
};

/// Returns the unhealthy routes by name, and none if their table is unavailable.
Result<std::vector<RouteHealth>> read_route_health(Tables& tables);
/// Counting the stuck sagas reads all instances.
Result<HealthReport> read_health(Tables& tables, bool with_sagas = true);
Result<bool> is_relay_running(Tables& tables, Timestamp now);

/// Returns sentences such as "Route stream has been down since …".
[[nodiscard]] std::string describe_health(const RouteHealth& health);
[[nodiscard]] std::string describe_lag(const RouteHealth& behind);
/// Formats a time to the second, for a sentence.
[[nodiscard]] std::string time_in_words(Timestamp time);

}  // namespace postrider::inspect
