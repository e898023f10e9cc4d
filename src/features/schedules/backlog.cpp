#include <algorithm>
#include <string>

#include <fmt/format.h>

#include <postrider/schedule.hpp>

#include "base/words.hpp"
#include "features/common/backlog_source.hpp"
#include "features/schedules/commands.hpp"
#include "tables/job_schedule_table.hpp"

namespace postrider::cli {
namespace {

std::string advice_for_late_schedule(const tables::JobScheduleState& state, Timestamp now) {
  if (!state.is_undeclared(now)) return "Start a worker that has the database role `jobs`.";
  return fmt::format(
      "Start the worker that declares it. If it has been removed from the code, run `postrider "
      "schedule delete {}`.",
      shell_word(state.schedule.name));
}

}  // namespace

// Only late schedules have a backlog.
// A schedule of the database that is not configured here may have been removed on purpose.
Result<Backlogs> read_schedule_backlogs(BacklogSource& source) {
  auto held_by_clock = read_clock_backlogs(source);
  const auto troubled =
      POSTRIDER_TRY(tables::list_troubled_job_schedules(source.tables, source.now));
  auto backlogs = POSTRIDER_TRY(std::move(held_by_clock));
  for (const auto& each : troubled) {
    const bool is_late = each.problem.empty();
    backlogs.push_back({.feature = "job_schedules",
                        .name = each.schedule.name,
                        .waiting = 1,
                        .oldest_age = source.age_of(each.next_at),
                        .blocked = !is_late,
                        .last_failure = is_late ? "No worker has fired it on time." : each.problem,
                        .advice = is_late ? advice_for_late_schedule(each, source.now)
                                          : "Set it again, or run `postrider schedule delete`."});
  }
  if (source.settings.schedules.empty()) return backlogs;
  const auto rows =
      POSTRIDER_TRY(source.tables.select<std::string, std::string, std::optional<Timestamp>>(
          "schedules_backlog"));
  for (const auto& configured : source.settings.schedules) {
    const auto& schedule = configured.schedule;
    const auto row =
        std::ranges::find(rows, schedule.name, [](const auto& each) { return std::get<0>(each); });
    if (row == rows.end()) continue;
    const auto& [name, hash, decided_until] = *row;
    if (hash != definition_hash(schedule)) continue;
    const auto slot = next_slot(schedule, decided_until.value_or(source.now));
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
