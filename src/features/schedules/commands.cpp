#include "features/schedules/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_schedule_set(Command schedule) {
  auto set = schedule.command(
      "set", "Add or change a job schedule, which workers fire without a relay",
      "  postrider schedule set report --cron '0 3 * * *' --time-zone Europe/Berlin\n"
      "  postrider schedule set sync:17 --cron @hourly --job sync --payload '{\"shop\":17}'\n");
  set.runs(run_schedule_set);
  auto& chosen = schedule.flags<NewScheduleOptions>();
  set.option("name", "SCHEDULE", chosen.schedule, "The schedule's name").required();
  set.option("--cron", "EXPRESSION", chosen.cron, "When the job is enqueued").required();
  set.option("--time-zone", "ZONE", chosen.time_zone, "Time zone of --cron [default: UTC]");
  set.option("--job", "JOB", chosen.name, "The job's name [default: the schedule's name]");
  set.option("--payload", "JSON", chosen.event.payload,
             "Payload; @FILE reads it from a file, and - from standard input [default: {}]");
  set.option("--header", "NAME=VALUE", chosen.event.headers, "Event header; may be repeated")
      .repeatable();
  add_job_policy_options(set, chosen, "retry");
  set.add_operator(chosen.reason, chosen.operator_name);
  set.add_format(chosen.json);
  set.add_database();
}

void add_schedule_commands(Command app) {
  auto schedule =
      app.command("schedule", "List, set, run, pause and resume cron schedules",
                  "  postrider schedule list\n"
                  "  postrider schedule run nightly-report --reason 'after the repair'\n"
                  "  postrider schedule pause nightly-report --reason 'stocktaking'\n"
                  "  postrider schedule resume nightly-report\n");
  auto& chosen = app.flags<ScheduleOptions>();
  auto list = schedule.command("list", "List schedules with their next and last run",
                               "  postrider schedule list --format json\n");
  list.runs(run_schedule_list)
      .get("/api/v1/schedules", Role::view, {"name", "limit", "after", "page"});
  list.option("--name", "TEXT", chosen.name, "Filter by a part of the name, in any case");
  list.number("--limit", chosen.limit, {1, 10'000},
              "Maximum number of schedules, up to 10000 [default: 1000, or all as JSON]");
  add_paging(list, chosen.paging);
  list.add_format(chosen.json);
  list.add_database();
  auto show = schedule.command("show", "Show a schedule with its last jobs and their failures",
                               "  postrider schedule show nightly-report\n");
  show.runs(run_schedule_show)
      .get("/api/v1/schedules/{name}", Role::view, {"limit", "scan_timeout"});
  show.option("name", "SCHEDULE", chosen.name, "The schedule's name").required();
  show.number("--limit", chosen.limit, {1, 10'000},
              "Maximum number of jobs, up to 10000 [default: 10]");
  show.option("--scan-timeout", "DURATION", chosen.scan_timeout,
              "Stop a long search for its jobs after this time");
  show.add_format(chosen.json);
  show.add_database();
  const auto change = [&](const std::string& name, const std::string& purpose,
                          const std::string& examples) {
    auto made = schedule.command(name, purpose, examples);
    made.option("name", "SCHEDULE", chosen.name, "The schedule's name").required();
    made.add_operator(chosen.reason, chosen.operator_name);
    made.add_format(chosen.json);
    made.add_database();
    return made;
  };
  auto run = change("run", "Write the schedule's event now as an extra run, even if it is paused",
                    "  postrider schedule run nightly-report --reason 'after the repair'\n");
  run.runs(run_schedule_run).post("/api/v1/schedules/{name}/run", Role::operate, {"reason"});
  change("pause", "Pause a schedule; its runs are skipped until it is resumed",
         "  postrider schedule pause nightly-report --reason 'stocktaking'\n")
      .runs(run_schedule_pause)
      .post("/api/v1/schedules/{name}/pause", Role::operate, {"reason"});
  change("resume", "Resume a paused schedule, starting with its next run",
         "  postrider schedule resume nightly-report\n")
      .runs(run_schedule_resume)
      .post("/api/v1/schedules/{name}/resume", Role::operate, {"reason"});
  add_schedule_set(schedule);
  change("delete", "Delete a job schedule; its jobs are kept",
         "  postrider schedule delete sync:17\n")
      .runs(run_schedule_delete)
      .post("/api/v1/schedules/{name}/delete", Role::administer, {"reason"});
  change("forget", "Delete the state of a schedule that is no longer configured",
         "  postrider schedule forget old-report\n")
      .runs(run_schedule_forget)
      .post("/api/v1/schedules/{name}/forget", Role::administer, {"reason"});
}

}  // namespace

Feature schedules_feature() {
  return {.name = "schedules",
          .declare_commands = add_schedule_commands,
          .read_backlogs = read_schedule_backlogs};
}

}  // namespace postrider::cli
