// The `schedule` commands, as far as they concern job schedules.

#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "cli/json_text.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "features/schedules/commands.hpp"
#include "store/common/job_options_codec.hpp"
#include "tables/job_schedule_table.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

Result<tables::JobSchedule> new_schedule_of(const NewScheduleOptions& options) {
  JobOptions job = options;  // NOLINT(cppcoreguidelines-slicing): only the job is wanted
  if (job.name.empty()) job.name = options.schedule;
  if (job.on_worker_death.empty()) job.on_worker_death = "retry";
  if (job.event.payload.empty()) job.event.payload = "{}";
  const auto request = POSTRIDER_TRY(enqueue_request_of(job));
  tables::JobSchedule schedule{options.schedule,     options.cron,
                               options.time_zone,    job.name,
                               request.policy.queue, store::encode_job_options(request),
                               request.event.payload};
  POSTRIDER_TRY(tables::job_of(schedule, Timestamp()));
  return schedule;
}

}  // namespace

Result<bool> change_job_schedule(const Session& session, const std::string& verb,
                                 const ScheduleOptions& chosen) {
  const auto change = [&](Tables& tables) -> Result<bool> {
    SqlParameters parameters{{":name", chosen.name}};
    const auto now = POSTRIDER_TRY(tables.now());
    if (verb != "delete") parameters.push_back({":now", now});
    const auto done = POSTRIDER_TRY(tables.execute("job_schedules_" + verb, std::move(parameters)));
    if (done == 0) return false;
    POSTRIDER_TRY(tables.audit({operator_name(chosen.operator_name), chosen.reason},
                               "schedule_" + verb, chosen.name, ""));
    return true;
  };
  return transact(session, change);
}

CommandResult run_job_schedule_now(const Session& session, const ScheduleOptions& chosen,
                                   Console& console) {
  const auto read = [&](Tables& tables) -> Result<EnqueueRequest> {
    const auto now = POSTRIDER_TRY(tables.now());
    const auto schedule = POSTRIDER_TRY(tables::read_job_schedule(tables, chosen.name));
    if (schedule) return tables::job_of(*schedule, now);
    return Error{ErrorCode::not_found, Disposition::reject, "the schedule has just been deleted.",
                 "schedule", ""};
  };
  const auto job = POSTRIDER_TRY(transact(session, read));
  const auto answer = POSTRIDER_TRY(session.backend().job_operations()->enqueue(
      job, {operator_name(chosen.operator_name), chosen.reason}, std::nullopt, session.deadline()));
  const auto id = answer.delivery_id.value().to_string();
  if (chosen.json) {
    console.print(printed({{"schedule", chosen.name},
                           {"event_id", answer.event_id.value().to_string()},
                           {"job_id", id},
                           {"inserted", answer.inserted}}));
  } else if (answer.inserted) {
    console.print(fmt::format("Ran schedule \"{}\", which enqueued job {}.\n", chosen.name, id));
  } else {
    console.print(
        fmt::format("Job {} has the schedule's unique key, so nothing was written.\n", id));
  }
  return ExitCode::ok;
}

CommandResult run_schedule_set(const Call<NewScheduleOptions>& options, Console& console) {
  const auto& chosen = options.flags;
  const auto schedule = POSTRIDER_TRY(new_schedule_of(chosen));
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto store = [&](Tables& tables) -> Result<void> {
    const auto now = POSTRIDER_TRY(tables.now());
    POSTRIDER_TRY(tables::store_job_schedules(tables, {&schedule, 1}, std::nullopt,
                                              tables::Replacing::any, now));
    return tables.audit({operator_name(chosen.operator_name), chosen.reason}, "schedule_set",
                        schedule.name,
                        fmt::format("{} {} {}", schedule.job, schedule.cron, schedule.time_zone));
  };
  POSTRIDER_TRY(transact(session, store));
  console.print(text_or_json(
      chosen.json,
      fmt::format("Set schedule \"{}\". Any running worker fires it.\n", schedule.name),
      {{"schedule", schedule.name}}));
  return ExitCode::ok;
}

CommandResult run_schedule_delete(const Call<ScheduleOptions>& options, Console& console) {
  const auto session = POSTRIDER_TRY(open_session(options, console));
  const auto deleted = POSTRIDER_TRY(change_job_schedule(session, "delete", options.flags));
  const auto name = harmless(options.flags.name);
  if (!deleted) {
    return Failure(ExitCode::data,
                   fmt::format("there is no job schedule '{}'. `postrider schedule list` shows "
                               "them. For one of the configuration, use `schedule forget`.",
                               name));
  }
  const auto text = fmt::format(
      "Deleted schedule \"{}\". A running worker that declares it adds it again.\n", name);
  console.print(text_or_json(options.flags.json, text, {{"schedule", options.flags.name}}));
  return ExitCode::ok;
}

}  // namespace postrider::cli
