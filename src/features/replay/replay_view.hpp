#pragma once
/// \file
/// Replays as text and as JSON.

#include <optional>
#include <string>
#include <vector>

#include "cli/console.hpp"
#include "runtime/replay/event_reader.hpp"
#include "runtime/replay/replay.hpp"

namespace postrider::cli {

/// What counting has found out besides the number of events.
struct ReplayFindings {
  replay::LeftOut left_out;
  std::optional<replay::JobOutlook> jobs;  ///< It is set for a job route.
};

/// Describes the count and the filter: "12 events of type order.placed written since …".
[[nodiscard]] std::string replay_selection_text(const replay::Replay& request);
/// One line for each kind of event that is left out or runs late, with what to do about it.
[[nodiscard]] std::string replay_findings_text(const ReplayFindings& findings);
/// Says why the replay cannot know whether some events were missed.
[[nodiscard]] std::string purged_jobs_text(const replay::JobOutlook& jobs);
/// Says why the replay needs --out-of-order.
[[nodiscard]] std::string broken_order_text(const Route& route);
/// Returns a line about what --include-purged does with those jobs.
[[nodiscard]] std::string repeated_jobs_text(const replay::JobOutlook& jobs);
/// One line with the state, the progress and the current problem.
[[nodiscard]] std::string replay_progress_text(const replay::Replay& row);

[[nodiscard]] std::string replay_text(const replay::Replay& row);
[[nodiscard]] std::string replays_text(const std::vector<replay::Replay>& rows,
                                       const Console& console);

[[nodiscard]] std::string replay_json(const replay::Replay& row);
[[nodiscard]] std::string replays_json(const std::vector<replay::Replay>& rows,
                                       const std::string& next);
/// The result of `postrider replay`. `row` has the id 0 if no replay was created.
[[nodiscard]] std::string replay_start_json(const replay::Replay& row,
                                            const ReplayFindings& findings);

}  // namespace postrider::cli
