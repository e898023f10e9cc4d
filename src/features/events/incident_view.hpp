#pragma once
/// \file
/// Reasons, timelines and health, as text and as JSON.

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/console.hpp"
#include "features/events/timeline.hpp"
#include "runtime/routes/health_report.hpp"

namespace postrider::cli {

/// Returns a paragraph that starts with a blank line, or nothing if there are no reasons.
[[nodiscard]] std::string reasons_text(const inspect::Reasons& reasons);
[[nodiscard]] nlohmann::ordered_json reasons_json(const inspect::Reasons& reasons);

[[nodiscard]] std::string timeline_text(const inspect::Timeline& timeline, const Console& console);
[[nodiscard]] nlohmann::ordered_json timeline_json(const inspect::Timeline& timeline);

[[nodiscard]] nlohmann::ordered_json route_health_json(const inspect::RouteHealth& health);
[[nodiscard]] nlohmann::ordered_json route_health_json(
    const std::vector<inspect::RouteHealth>& routes);

}  // namespace postrider::cli
