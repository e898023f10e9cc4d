#include "features/schedules/job_schedule_table.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <postrider/schedule.hpp>

#include "core/schedule_plan.hpp"
#include "features/common/statements.hpp"
#include "features/jobs/job_writing.hpp"

namespace postrider::cli {
namespace {

using maintenance::nullable;

/// A schedule without a further slot is looked at again after this long.
constexpr milliseconds idle_schedule_interval = std::chrono::hours(24 * 365);

/// Reads the name, cron, time_zone, job and queue with which each statement's columns begin.
JobSchedule job_schedule_in(const SqlRow& row) {
  using maintenance::text_of;
  return {text_of(row[0]), text_of(row[1]), text_of(row[2]), text_of(row[3]), text_of(row[4])};
}

JobSchedule whole_job_schedule_in(const SqlRow& row) {
  auto schedule = job_schedule_in(row);
  schedule.options = maintenance::text_of(row[5]);
  schedule.payload = maintenance::text_of(row[6]);
  return schedule;
}

Result<std::vector<JobScheduleState>> select_job_schedules(inspect::Tables& tables,
                                                           std::string_view statement,
                                                           std::vector<SqlParameter> parameters) {
  using enum SqlType;
  std::vector<JobScheduleState> states;
  // Asking first leaves no error in the server's log.
  auto rows = tables.select("has_job_results_and_schedules", {}, {integer});
  if (rows && !rows->empty()) {
    rows = tables.select(statement, std::move(parameters),
                         {text, text, text, text, text, time, time, time, time, text, text});
  }
  if (!rows && inspect::is_table_unavailable(rows.error())) return states;
  if (!rows) return rows.error();
  for (const auto& row : *rows) {
    states.push_back({job_schedule_in(row), std::get<Timestamp>(row[5]),
                      nullable<Timestamp>(row[6]), nullable<Timestamp>(row[7]),
                      nullable<Timestamp>(row[8]), maintenance::text_of(row[9]),
                      maintenance::text_of(row[10])});
  }
  return states;
}

}  // namespace

Result<std::vector<JobScheduleState>> list_job_schedules(inspect::Tables& tables) {
  return select_job_schedules(tables, "job_schedules_list", {});
}

Result<std::vector<JobScheduleState>> list_troubled_job_schedules(inspect::Tables& tables,
                                                                  Timestamp now) {
  return select_job_schedules(tables, "job_schedules_troubled",
                              {{":before", now - Schedule::on_time}});
}

Result<std::optional<JobSchedule>> read_job_schedule(SqlSession& session, const std::string& name) {
  const auto found = maintenance::run(session, "job_schedules_get", {{":name", name}},
                                      std::vector(7, SqlType::text));
  if (!found) return found.error();
  if (found->rows.empty()) return std::optional<JobSchedule>();
  return std::optional(whole_job_schedule_in(found->rows.front()));
}

Result<void> store_job_schedule(SqlSession& session, const JobSchedule& schedule,
                                std::optional<Timestamp> declared_until, Replacing replacing,
                                Timestamp now) {
  std::vector<SqlParameter> columns{
      {":name", schedule.name},
      {":cron", schedule.cron},
      {":time_zone", schedule.time_zone},
      {":job", schedule.job},
      {":queue", schedule.queue},
      {":options", schedule.options},
      {":payload", schedule.payload},
      {":until", declared_until ? SqlValue(*declared_until) : SqlValue()}};
  if (declared_until) {
    const auto renewed = maintenance::run(session, "job_schedules_renew", columns);
    if (!renewed) return renewed.error();
    if (renewed->affected > 0) return {};
  }
  columns.push_back({":now", now});
  auto done = maintenance::run(session, "job_schedules_insert", columns);
  columns.push_back({":replacing", replacing == Replacing::any ? "any" : "undeclared"});
  if (done) done = maintenance::run(session, "job_schedules_redefine", columns);
  if (!done) return done.error();
  return {};
}

Result<JobScheduleRun> fire_job_schedule(SqlSession& session, const std::string& name,
                                         const Uuid& job_id) {
  std::vector columns(7, SqlType::text);
  columns.insert(columns.end(), 3, SqlType::time);
  const auto found = maintenance::run(session, "job_schedules_lock", {{":name", name}}, columns);
  if (!found) return found.error();
  JobScheduleRun run;
  run.is_locked = found->rows.empty();
  if (run.is_locked) return run;
  const auto now = maintenance::database_time(session);
  if (!now) return now.error();
  const auto& row = found->rows.front();
  if (std::get<Timestamp>(row[8]) > *now || nullable<Timestamp>(row[9])) return run;

  const auto schedule = whole_job_schedule_in(row);
  const auto slots = schedule::Slots::make(schedule.cron, schedule.time_zone);
  if (!slots) return slots.error();
  auto decided_until = std::get<Timestamp>(row[7]);
  const auto due = core::due_slots(*slots, decided_until, *now, 1);
  if (!due.latest.empty()) decided_until = due.latest.back();
  const auto job = job_of(schedule, decided_until);
  if (!job) return job.error();
  if (!due.latest.empty()) {
    const auto written = write_job(session, *job, job_id, *now);
    if (!written) return written.error();
    if (*written) run.slot = decided_until;
    run.skipped_slots = due.older + (*written ? 0 : 1);
  }
  const auto next = slots->next(std::max(*now, decided_until));
  const auto moved =
      maintenance::run(session, "job_schedules_advance",
                       {{":name", name},
                        {":decided_until", decided_until},
                        {":next_at", next.value_or(*now + idle_schedule_interval)},
                        {":slot_at", run.slot ? SqlValue(*run.slot) : SqlValue()},
                        {":job_id", run.slot ? SqlValue(job_id.to_string()) : SqlValue()}});
  if (!moved) return moved.error();
  return run;
}

}  // namespace postrider::cli
