#include <string>
#include <utility>

#include <fmt/format.h>

#include "features/common/backlog_source.hpp"
#include "features/common/statements.hpp"
#include "features/replay/commands.hpp"
#include "features/replay/replay.hpp"

namespace postrider::cli {

Result<Backlogs> read_replay_backlogs(BacklogSource& source) {
  using enum SqlType;
  const auto rows = source.tables.select(
      "replays_backlog", {}, {integer, text, text, integer, text, time, integer, integer});
  if (!rows) return rows.error();
  Backlogs backlogs;
  for (const auto& row : *rows) {
    const auto number = [&row](std::size_t column) {
      return maintenance::nullable<std::int64_t>(row[column]).value_or(0);
    };
    const auto id = number(0);
    observe::Backlog backlog{.feature = "replay",
                             .name = fmt::format("{} to {}", id, maintenance::text_of(row[1])),
                             .waiting = std::max<std::int64_t>(number(3), 0),
                             .paused = number(6) > 0,
                             .last_failure = maintenance::text_of(row[4]),
                             .advice = fmt::format("See `postrider replay show {}`.", id)};
    const bool has_failed = maintenance::text_of(row[2]) == replay::state::failed;
    backlog.blocked = has_failed || backlog.last_failure.starts_with(replay::obstacle_opening);
    if (has_failed) {
      backlog.advice = fmt::format(
          "Run `postrider replay resume {0}`, or `postrider replay cancel {0}` to give it up.", id);
    } else if (number(7) == id) {
      backlog.oldest_age =
          source.age_of(maintenance::nullable<Timestamp>(row[5]).value_or(source.now));
    }
    backlogs.push_back(std::move(backlog));
  }
  return backlogs;
}

}  // namespace postrider::cli
