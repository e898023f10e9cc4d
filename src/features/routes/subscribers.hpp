#pragma once
/// \file
/// Reads and shows the state of subscribers.

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/console.hpp"
#include "config/settings.hpp"
#include "observe/job_flow.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

/// Cost: as `read_blocked_work`, and the small tables of routes.
[[nodiscard]] Result<observe::JobFlow> read_job_flow(Tables& tables,
                                                     const config::Settings& settings,
                                                     const Status& status);

/// Returns "paused", "absent", "blocked", "behind", "failing" or "active".
[[nodiscard]] std::string subscriber_state_of(const observe::SubscriberState& subscriber);
[[nodiscard]] nlohmann::ordered_json subscriber_json(const observe::SubscriberState& subscriber);
[[nodiscard]] std::string subscriber_details(const observe::SubscriberState& subscriber,
                                             const Console& console);
/// It is empty without subscribers.
[[nodiscard]] std::string subscribers_text(const std::vector<observe::SubscriberState>& subscribers,
                                           const Console& console);

}  // namespace postrider::cli
