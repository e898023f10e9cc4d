#pragma once
/// \file
/// The documents of the admin API that no command prints.

#include <string>

#include "admin/token.hpp"
#include "daemon/monitor.hpp"

namespace postrider::cli {

/// What the dashboard follows: one store, or else the list of them.
/// Blocking: as `Sampler::snapshot`.
[[nodiscard]] std::string overview_json(const Monitor& monitor, StoreMonitor* store,
                                        const admin::Principal& principal);

/// Columns for the charts of each route. Blocking: as `Sampler::snapshot`.
[[nodiscard]] std::string route_history_json(const Monitor& monitor, StoreMonitor* store,
                                             const admin::Principal& principal);

}  // namespace postrider::cli
