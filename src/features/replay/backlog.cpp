#include <string>
#include <utility>

#include <fmt/format.h>

#include "features/common/backlog_source.hpp"
#include "features/replay/commands.hpp"
#include "runtime/replay/replay.hpp"

namespace postrider::cli {

Result<Backlogs> read_replay_backlogs(BacklogSource& source) {
  const auto rows = POSTRIDER_TRY(
      source.tables.select<std::int64_t, std::string, std::string, std::int64_t, std::string,
                           Timestamp, bool, std::int64_t>("replays_backlog"));
  Backlogs backlogs;
  for (const auto& [id, route, state, left, detail, since, is_paused, first_in_line] : rows) {
    observe::Backlog backlog{.feature = "replay",
                             .name = fmt::format("{} to {}", id, route),
                             .waiting = std::max<std::int64_t>(left, 0),
                             .paused = is_paused,
                             .last_failure = detail,
                             .advice = fmt::format("See `postrider replay show {}`.", id)};
    const bool has_failed = state == replay::state::failed;
    backlog.blocked = has_failed || backlog.last_failure.starts_with(replay::obstacle_opening);
    if (has_failed) {
      backlog.advice = fmt::format(
          "Run `postrider replay resume {0}`, or `postrider replay cancel {0}` to give it up.", id);
    } else if (first_in_line == id) {
      backlog.oldest_age = source.age_of(since);
    }
    backlogs.push_back(std::move(backlog));
  }
  return backlogs;
}

}  // namespace postrider::cli
