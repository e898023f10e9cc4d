#include "tables/job_schedule_table.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <postrider/schedule.hpp>

#include "core/jobs/schedule_plan.hpp"
#include "tables/job_writing.hpp"

namespace postrider::tables {
namespace {

/// A schedule that is paused or has no further slot is looked at again after this long.
constexpr milliseconds idle_schedule_interval = std::chrono::hours(24 * 365);

auto definition_columns(JobSchedule& row) {
  return std::tie(row.name, row.cron, row.time_zone, row.job, row.queue, row.options, row.payload);
}

auto state_columns(JobScheduleState& row) {
  auto& schedule = row.schedule;
  return std::tie(schedule.name, schedule.cron, schedule.time_zone, schedule.job, schedule.queue,
                  row.next_at, row.declared_until, row.paused_at, row.last_slot_at, row.last_job_id,
                  row.problem);
}

struct LockedSchedule {
  JobSchedule schedule;
  Timestamp decided_until;
  Timestamp next_at;
  std::optional<Timestamp> paused_at;
};

auto locked_columns(LockedSchedule& row) {
  return std::tuple_cat(definition_columns(row.schedule),
                        std::tie(row.decided_until, row.next_at, row.paused_at));
}

Result<std::vector<JobScheduleState>> select_job_schedules(Tables& tables,
                                                           std::string_view statement,
                                                           SqlParameters parameters) {
  return tables.select(statement, std::move(parameters), state_columns);
}

}  // namespace

Result<std::vector<JobScheduleState>> list_job_schedules(Tables& tables, const std::string& part,
                                                         std::int64_t skipped, std::int64_t limit) {
  return select_job_schedules(tables, "job_schedules_list",
                              {{":part", part}, {":skipped", skipped}, {":limit", limit}});
}

Result<std::optional<JobScheduleState>> find_job_schedule(Tables& tables, const std::string& name) {
  const auto found =
      POSTRIDER_TRY(select_job_schedules(tables, "job_schedules_state", {{":name", name}}));
  return found.empty() ? std::optional<JobScheduleState>() : found.front();
}

Result<std::vector<JobScheduleState>> list_troubled_job_schedules(Tables& tables, Timestamp now) {
  return select_job_schedules(tables, "job_schedules_troubled",
                              {{":before", now - Schedule::on_time}});
}

Result<std::optional<JobSchedule>> read_job_schedule(Tables& tables, const std::string& name) {
  const auto found =
      POSTRIDER_TRY(tables.select("job_schedules_get", {{":name", name}}, definition_columns));
  return found.empty() ? std::optional<JobSchedule>() : found.front();
}

Result<void> store_job_schedules(Tables& tables, std::span<const JobSchedule> schedules,
                                 std::optional<Timestamp> declared_until, Replacing replacing,
                                 Timestamp now) {
  std::vector<SqlParameters> rows;
  for (const auto& schedule : schedules) {
    rows.push_back({{":name", schedule.name},
                    {":cron", schedule.cron},
                    {":time_zone", schedule.time_zone},
                    {":job", schedule.job},
                    {":queue", schedule.queue},
                    {":options", schedule.options},
                    {":payload", schedule.payload},
                    {":until", value_or_null(declared_until)}});
  }
  std::vector<SqlAnswer> renewed;
  if (declared_until) renewed = POSTRIDER_TRY(tables.run_each("job_schedules_renew", rows));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (declared_until && renewed[i].affected > 0) continue;
    auto& columns = rows[i];
    columns.push_back({":now", now});
    POSTRIDER_TRY(tables.execute_queued("job_schedules_insert", columns));
    columns.push_back({":replacing", replacing == Replacing::any ? "any" : "undeclared"});
    POSTRIDER_TRY(tables.execute_queued("job_schedules_redefine", columns));
  }
  return {};
}

Result<JobScheduleRun> fire_job_schedule(Tables& tables, const std::string& name,
                                         const Uuid& job_id) {
  const auto found =
      POSTRIDER_TRY(tables.select("job_schedules_lock", {{":name", name}}, locked_columns));
  JobScheduleRun run;
  run.is_locked = found.empty();
  if (run.is_locked) return run;
  const auto now = POSTRIDER_TRY(tables.now());
  const auto& row = found.front();
  if (row.next_at > now) return run;
  if (row.paused_at) {
    POSTRIDER_TRY(tables.execute("job_schedules_postpone",
                                 {{":name", name}, {":next_at", now + idle_schedule_interval}}));
    return run;
  }

  const auto& schedule = row.schedule;
  const auto slots = POSTRIDER_TRY(schedule::Slots::make(schedule.cron, schedule.time_zone));
  auto decided_until = row.decided_until;
  const auto due = core::due_slots(slots, decided_until, now, 1);
  if (!due.latest.empty()) decided_until = due.latest.back();
  auto job = POSTRIDER_TRY(job_of(schedule, decided_until));
  if (!due.latest.empty()) {
    job.event.id = EventId(job_id);
    const auto written = POSTRIDER_TRY(
        write_jobs(tables, job, {&job.event, 1}, {.now = now, .slot = decided_until}));
    if (written) run.slot = decided_until;
    run.skipped_slots = due.older + (written ? 0 : 1);
  }
  const auto next = slots.next(std::max(now, decided_until));
  POSTRIDER_TRY(
      tables.execute("job_schedules_advance",
                     {{":name", name},
                      {":decided_until", decided_until},
                      {":next_at", next.value_or(now + idle_schedule_interval)},
                      {":slot_at", value_or_null(run.slot)},
                      {":job_id", run.slot ? SqlValue(job_id.to_string()) : SqlValue()}}));
  return run;
}

}  // namespace postrider::tables
