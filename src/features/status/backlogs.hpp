#pragma once
/// \file
/// Collects the backlogs that the features report, and shows them.

#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "cli/console.hpp"
#include "features/common/backlog_source.hpp"
#include "observe/sampler.hpp"

namespace postrider::cli {

struct BacklogReport {
  Backlogs backlogs;
  std::vector<std::string> denied;  ///< The database role may not read these features' tables.
};

/// A feature whose tables do not exist yet reports nothing. One that cannot be read for another
/// reason is reported as blocked.
[[nodiscard]] BacklogReport collect_backlogs(const config::Settings& settings,
                                             const registry::Backend& backend, Tables& tables,
                                             const JobStatus& jobs);
/// Keeps blocked jobs, and those of paused subscribers, from making their queues look stuck.
void note_waiting_jobs(const observe::JobFlow& flow, Backlogs& backlogs);
[[nodiscard]] observe::Backlog unreadable_backlog(std::string_view feature, const Error& error);

/// A backlog is shown as stuck after `max_age`. That of a route has the state of its destination.
[[nodiscard]] std::string backlogs_text(const observe::Sample& sample, milliseconds max_age,
                                        const Console& console);
[[nodiscard]] nlohmann::ordered_json backlogs_json(const observe::Sample& sample,
                                                   milliseconds max_age);

}  // namespace postrider::cli
