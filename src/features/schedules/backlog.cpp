#include <algorithm>
#include <string>

#include <postrider/schedule.hpp>

#include "features/common/backlog_source.hpp"
#include "features/common/statements.hpp"
#include "features/schedules/commands.hpp"

namespace postrider::cli {

// Only late schedules have a backlog.
// A schedule of the database that is not configured here may have been removed on purpose.
Result<Backlogs> read_schedule_backlogs(BacklogSource& source) {
  using enum SqlType;
  Backlogs backlogs;
  if (source.settings.schedules.empty()) return backlogs;
  const auto rows = source.tables.select("schedules_backlog", {}, {text, text, time});
  if (!rows) return rows.error();
  for (const auto& configured : source.settings.schedules) {
    const auto& schedule = configured.schedule;
    const auto row = std::ranges::find(
        *rows, schedule.name, [](const SqlRow& each) { return maintenance::text_of(each[0]); });
    if (row == rows->end() || maintenance::text_of((*row)[1]) != definition_hash(schedule))
      continue;
    const auto slot =
        next_slot(schedule, maintenance::nullable<Timestamp>((*row)[2]).value_or(source.now));
    if (!slot || source.now - *slot < Schedule::on_time) continue;
    backlogs.push_back({.feature = "schedules",
                        .name = schedule.name,
                        .waiting = 1,
                        .oldest_age = source.age_of(*slot),
                        .last_failure = "No relay has run it on time.",
                        .advice = "See `postrider schedule list` and the relay's log."});
  }
  return backlogs;
}

}  // namespace postrider::cli
