#pragma once
/// \file
/// The stores of a daemon by health, for the admin API and the dashboard.

#include <nlohmann/json_fwd.hpp>

#include "daemon/monitor.hpp"

namespace postrider::cli {

/// Returns a row for each store, the worst first. Blocking: as `Monitor::latest_samples`.
[[nodiscard]] nlohmann::ordered_json store_health_json(const Monitor& monitor);

}  // namespace postrider::cli
