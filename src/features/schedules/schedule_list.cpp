// `schedule list` and `schedule show`.

#include <algorithm>
#include <map>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "features/jobs/job_list.hpp"
#include "features/jobs/job_view.hpp"
#include "features/schedules/commands.hpp"
#include "features/schedules/schedule_view.hpp"
#include "tables/job_schedule_table.hpp"

namespace postrider::cli {
namespace {

constexpr std::int64_t default_schedule_jobs = 10;

/// A role that may not read jobs still gets the schedules.
Result<void> add_last_jobs(std::vector<ShownSchedule>& schedules, const Session& session) {
  JobFilter filter;
  std::map<DeliveryId, ShownSchedule*> by_job;
  for (auto& schedule : schedules) {
    if (!schedule.last_job_id) continue;
    filter.rows.push_back(*schedule.last_job_id);
    by_job[*schedule.last_job_id] = &schedule;
  }
  if (filter.rows.empty()) return {};
  const auto operations = session.backend().job_operations();
  const auto page = operations->jobs(filter, session.deadline());
  if (!page) return is_table_unavailable(page.error()) ? Result<void>() : page.error();
  for (const auto& first : page->jobs) {
    std::optional<JobDetail> retried;
    if (first.delivery.status == DeliveryStatus::failed)
      retried = POSTRIDER_TRY(operations->job(first.delivery.id, session.deadline()));
    const auto& latest = retried ? retried->delivery : first.delivery;
    auto& schedule = *by_job.at(first.delivery.id);
    schedule.last_job_status = latest.status;
    schedule.last_job_code = latest.failure_code;
  }
  return {};
}

struct SchedulePage {
  std::vector<ShownSchedule> schedules;
  std::string next;
};

/// The schedules of the configuration come first, and then those of the table.
Result<SchedulePage> read_schedule_page(const Call<ScheduleOptions>& call, const Session& session) {
  const auto& chosen = call.flags;
  const auto states =
      POSTRIDER_TRY(session.backend().schedule_store()->states(std::nullopt, session.deadline()));
  auto rows = shown_schedules(session.settings().schedules, states);
  std::erase_if(rows, [&](const ShownSchedule& each) {
    return lower_case(each.state.name).find(lower_case(chosen.name)) == std::string::npos;
  });
  const auto limit = chosen.paging.size(chosen.limit, chosen.json, call);
  const auto skipped = std::min<std::int64_t>(chosen.paging.after, std::ssize(rows));
  rows.erase(rows.begin(), rows.begin() + skipped);
  auto tables = tables_of(session);
  const auto stored = POSTRIDER_TRY(
      tables::list_job_schedules(tables, chosen.name, chosen.paging.after - skipped, limit + 1));
  for (const auto& each : stored)
    rows.push_back(shown_job_schedule(each, states.now));
  const bool has_more = !Paging().cut(rows, limit).empty();
  POSTRIDER_TRY(add_last_jobs(rows, session));
  return SchedulePage{std::move(rows), has_more ? std::to_string(chosen.paging.after + limit) : ""};
}

/// Returns no schedule or one. One of the configuration hides a job schedule of the same name.
Result<std::vector<ShownSchedule>> read_schedule(const std::string& name, const Session& session) {
  const auto states =
      POSTRIDER_TRY(session.backend().schedule_store()->states(std::nullopt, session.deadline()));
  auto rows = shown_schedules(session.settings().schedules, states);
  std::erase_if(rows, [&](const ShownSchedule& each) { return each.state.name != name; });
  if (!rows.empty() && rows.front().standing != ScheduleStanding::unconfigured) return rows;
  auto tables = tables_of(session);
  const auto stored = POSTRIDER_TRY(tables::find_job_schedule(tables, name));
  if (stored) rows = {shown_job_schedule(*stored, states.now)};
  POSTRIDER_TRY(add_last_jobs(rows, session));
  return rows;
}

}  // namespace

CommandResult run_schedule_list(const Call<ScheduleOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto page = POSTRIDER_TRY(read_schedule_page(options, session));
  if (chosen.json) {
    console.print(
        page_json("schedules", schedules_json(page.schedules), page.next, chosen.paging.page));
  } else if (!page.schedules.empty()) {
    console.print(schedules_text(page.schedules, console));
  } else {
    console.print(chosen.name.empty() && chosen.paging.after == 0
                      ? "No schedules are configured. Add a [[schedules]] table.\n"
                      : "No schedules match.\n");
  }
  note_next_page(page.next, console);
  return ExitCode::ok;
}

CommandResult run_schedule_show(const Call<ScheduleOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto found = POSTRIDER_TRY(read_schedule(chosen.name, session));
  if (found.empty()) {
    return Failure(ExitCode::data,
                   fmt::format("there is no schedule '{}'. `postrider schedule list` shows them.",
                               harmless(chosen.name)));
  }
  Call<JobSearchOptions> search{static_cast<const Invocation&>(options), {}};
  search.flags.schedule = chosen.name;
  search.flags.limit = chosen.limit.value_or(default_schedule_jobs);
  search.flags.scan_timeout = chosen.scan_timeout;
  const auto jobs = POSTRIDER_TRY(list_jobs(search, session, console));
  if (chosen.json) {
    auto json = schedules_json(found).at(0);
    jobs.add_to(json);
    console.print(printed(json));
    return ExitCode::ok;
  }
  console.print(schedules_text(found, console) + "\n");
  console.print(jobs.rows.empty() ? "No job of this schedule was found.\n"
                                  : jobs_table(jobs.rows, console));
  if (!jobs.matches.next.empty()) {
    console.note(fmt::format("For older jobs, use `postrider job list --schedule {} --after {}`.\n",
                             chosen.name, jobs.matches.next));
  }
  return ExitCode::ok;
}

}  // namespace postrider::cli
