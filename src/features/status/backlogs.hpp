#pragma once
/// \file
/// Collects the backlogs that the features report, and shows them.

#include <span>
#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include <postrider/diagnosis.hpp>

#include "cli/console.hpp"
#include "cli/feature.hpp"
#include "features/common/backlog_source.hpp"
#include "observe/job_flow.hpp"
#include "observe/route_health.hpp"

namespace postrider::cli {

struct BacklogReport {
  Backlogs backlogs;
  std::vector<std::string> denied;  ///< The database role may not read these features' tables.
};

/// A feature whose tables do not exist yet reports nothing. One that cannot be read for another
/// reason is reported as blocked.
[[nodiscard]] BacklogReport collect_backlogs(const config::Settings& settings,
                                             const registry::Backend& backend, Tables& tables,
                                             const JobStatus* jobs);
/// Keeps blocked jobs, and those of paused subscribers, from making their queues look stuck.
void note_waiting_jobs(const observe::JobFlow& flow, Backlogs& backlogs);
void sample_backlogs(const SampleSource& source, observe::Sample& sample);

/// The backlog of such a route has the state of its destination, such as "down".
using UnhealthyRoutes = std::span<const observe::RouteHealth>;

/// Both leave out the backlogs that have checks of their own, except for queues.
[[nodiscard]] std::string backlogs_text(const Backlogs& backlogs, UnhealthyRoutes unhealthy,
                                        const Console& console);
[[nodiscard]] std::string backlog_problems_text(const Backlogs& backlogs, milliseconds max_age,
                                                const Console& console);
[[nodiscard]] nlohmann::ordered_json backlogs_json(const Backlogs& backlogs,
                                                   UnhealthyRoutes unhealthy);
[[nodiscard]] std::vector<Finding> backlog_findings(const BacklogReport& report);

}  // namespace postrider::cli
