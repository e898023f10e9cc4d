#pragma once
/// \file
/// The documents of the admin API that no command prints.

#include <string>

#include "admin/token.hpp"
#include "cli/monitor.hpp"
#include "config/settings.hpp"

namespace postrider::cli {

/// OpenAPI 3.0, from the table of endpoints and the help of their commands.
[[nodiscard]] std::string openapi_json();

/// What the dashboard follows. Blocking: as `Sampler::snapshot`.
[[nodiscard]] std::string overview_json(Monitor& monitor, const config::Settings& settings,
                                        const admin::Principal& principal);

/// Columns for the charts of each route. Blocking: as `Sampler::snapshot`.
[[nodiscard]] std::string route_history_json(Monitor& monitor);

}  // namespace postrider::cli
