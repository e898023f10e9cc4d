#pragma once
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include <postrider/job_operations.hpp>
#include <postrider/operations.hpp>

#include "cli/console.hpp"
#include "config/settings.hpp"
#include "features/schedules/schedule_view.hpp"
#include "observe/sampler.hpp"

namespace postrider::cli {

/// The status for people. `routes` are those of the configuration: one without rows shows zeros.
/// Completed deliveries are shown only for `recording`, because other routes store few of them.
[[nodiscard]] std::string status_text(const Status& status, const JobStatus& jobs,
                                      const std::vector<std::string>& routes,
                                      const std::vector<ShownSchedule>& schedules,
                                      const Console& console,
                                      const std::vector<std::string>& recording = {});
/// The same for scripts, one JSON document. Ages in ms; null when there is nothing to be old.
[[nodiscard]] std::string status_json(const Status& status, const JobStatus& jobs,
                                      const std::vector<std::string>& routes,
                                      const std::vector<ShownSchedule>& schedules);

/// Adds the problems and the other figures of `sample` to that document.
void add_sample_json(const observe::Sample& sample, const config::Settings& settings,
                     nlohmann::ordered_json& json);

/// Returns the configured routes, and those that `flow` has found in the database.
[[nodiscard]] std::vector<std::string> route_names(const config::Settings& settings,
                                                   const observe::JobFlow& flow = {});
/// Returns the routes that store a row for every delivery.
[[nodiscard]] std::vector<std::string> recording_routes(const config::Settings& settings);

/// Tells whether routes are configured, or events or their deliveries are waiting. An application
/// with only jobs or only an inbox needs no relay.
[[nodiscard]] bool needs_relay(const Status& status, const std::vector<std::string>& routes);

/// The sum over all routes, under the name "total".
[[nodiscard]] DeliveryCounts total_of(const Status& status);

}  // namespace postrider::cli
