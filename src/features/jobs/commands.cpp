#include "features/jobs/commands.hpp"

#include <postrider/job_operations.hpp>

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

constexpr const char* an_id = "0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b";

void add_job_id(Command app, JobOptions& chosen) {
  app.option("id", "ID", chosen.id, "The job's id, as shown by `job list`").required();
}

void add_event_options(Command app, EventOptions& event) {
  app.option("--type", "TYPE", event.type, "Event type [default: the job's name]");
  app.option("--payload", "TEXT", event.payload,
             "Payload; @FILE reads it from a file, and - from standard input");
  app.option("--content-type", "TYPE", event.content_type,
             "Media type of the payload [default: application/json]");
  app.option("--header", "NAME=VALUE", event.headers, "Event header; may be repeated").repeatable();
  app.option("--aggregate", "TYPE/ID", event.aggregate, "Aggregate that the event belongs to");
  app.option("--id", "UUID", event.id, "Event id [default: a new UUID]");
}

void add_due_options(Command app, EventOptions& event) {
  auto at = app.option("--available-at", "TIME", event.available_at,
                       "Do not run the job before this time");
  app.option("--delay", "DURATION", event.delay,
             "Do not run the job until this long from now [default: 0s]")
      .excludes(at);
}

void add_job_enqueue(Command job) {
  auto enqueue = job.command(
      "enqueue", "Enqueue a job directly, without a route",
      "  postrider job enqueue ship_order --queue shipping --payload '{\"order\":17}'\n"
      "  postrider job enqueue send_report --queue mail --delay 2h --unique-key report\n"
      "  postrider job enqueue rebuild --queue slow --timeout 1h --retry-delays none\n");
  enqueue.runs(run_job_enqueue)
      .post("/api/v1/jobs/enqueue", Role::administer,
            {"name",          "queue",           "type",         "payload",
             "content_type",  "header",          "aggregate",    "id",
             "available_at",  "delay",           "retry_delays", "timeout",
             "timeout_limit", "priority",        "serial_key",   "serial_limit",
             "unique_key",    "on_worker_death", "max_deaths",   "completed_event",
             "retry_event",   "failed_event",    "death_event",  "reason",
             "max_attempts",  "backoff",         "jitter",       "replace"});
  auto& chosen = job.flags<JobOptions>();
  enqueue.option("name", "JOB", chosen.name, "The job's name, which selects its handler")
      .required();
  add_event_options(enqueue, chosen.event);
  add_due_options(enqueue, chosen.event);
  add_job_policy_options(enqueue, chosen, "fail");
  const auto unique_key = enqueue.find_flag("--unique-key");
  enqueue
      .flag("--replace", chosen.replace,
            "Cancel the waiting job that has the unique key, or run after the running one")
      .needs(unique_key);
  enqueue
      .option("--payloads", "@FILE", chosen.payloads,
              "Enqueue a job for each line of JSON in one transaction; - reads standard input")
      .excludes({unique_key, enqueue.find_flag("--payload"), enqueue.find_flag("--id"),
                 enqueue.find_flag("--aggregate")});
  enqueue.add_operator(chosen.reason, chosen.operator_name);
  enqueue.add_format(chosen.json);
  enqueue.add_database();
}

void add_job_list(Command job) {
  auto list = job.command("list", "List jobs, newest first, without their payloads",
                          "  postrider job list --queue shipping --status failed\n"
                          "  postrider job list --job ship_order --limit 1000 --format json\n");
  list.runs(run_job_list)
      .get("/api/v1/jobs", Role::view,
           {"queue", "job", "status", "after", "limit", "since", "until"});
  auto& chosen = job.flags<JobOptions>();
  list.option("--queue", "QUEUE", chosen.queue, "Filter by queue");
  list.option("--job", "JOB", chosen.name, "Filter by job name");
  list.option("--status", "STATUS", chosen.status,
              "Filter by status: pending, dispatched, completed, failed, discarded or cancelled")
      .one_of({"pending", "dispatched", "completed", "failed", "discarded", "cancelled"});
  list.add_time_window(chosen.since, chosen.until, "Finished, started or due");
  list.option("--after", "ID", chosen.after,
              "Continue after this position, which the previous page printed");
  list.number("--limit", chosen.limit, {1, static_cast<std::int64_t>(most_listed)},
              "Maximum number of jobs, up to 10000 [default: 100]");
  list.add_format(chosen.json);
  list.add_database();
}

void add_job(Command app) {
  auto job = app.command("job", "Enqueue, list, cancel and reschedule jobs",
                         "  postrider job enqueue ship_order --queue shipping\n"
                         "  postrider job list --status failed\n");
  auto& chosen = app.flags<JobOptions>();
  add_job_enqueue(job);
  add_job_list(job);
  auto show = job.command("show", "Show one job with its worker, progress and deadline",
                          std::string("  postrider job show ") + an_id + "\n");
  show.runs(run_job_show).get("/api/v1/jobs/{id}", Role::view);
  add_job_id(show, chosen);
  show.add_format(chosen.json);
  show.add_database();

  auto result = job.command(
      "result", "Print what a job's handler has returned, which may be confidential",
      std::string("  postrider job result ") + an_id + " --wait 30s\n\n" +
          "The exit code is 75 while the job waits or runs, and 65 if it has not completed. With\n"
          "--format json it is 0 for any job, and `result` is a string of JSON.");
  result.runs(run_job_result)
      .post("/api/v1/jobs/{id}/result", Role::operate, {}, run_job_result_for_api,
            "Show a job's result; each call is audited");
  add_job_id(result, chosen);
  result.option("--wait", "DURATION", chosen.wait,
                "Wait up to this long for the job to end [default: 0s]");
  result.add_format(chosen.json);
  result.add_database();

  auto cancel =
      job.command("cancel", "Cancel a waiting job, or ask a running job to stop",
                  std::string("  postrider job cancel ") + an_id + " --reason 'order withdrawn'\n");
  cancel.runs(run_job_cancel).post("/api/v1/jobs/{id}/cancel", Role::operate, {"reason"});
  add_job_id(cancel, chosen);
  cancel.add_operator(chosen.reason, chosen.operator_name);
  cancel.add_format(chosen.json);
  cancel.add_database();

  auto move = job.command("reschedule", "Change when a waiting job runs",
                          std::string("  postrider job reschedule ") + an_id + "\n" +
                              "  postrider job reschedule " + an_id + " --delay 2h\n\n" +
                              "Without --available-at or --delay, the job is due immediately.");
  move.runs(run_job_reschedule)
      .post("/api/v1/jobs/{id}/reschedule", Role::operate, {"available_at", "delay", "reason"});
  add_job_id(move, chosen);
  add_due_options(move, chosen.event);
  move.add_operator(chosen.reason, chosen.operator_name);
  move.add_format(chosen.json);
  move.add_database();
}

void add_queue(Command app) {
  auto queue = app.command("queue", "List, pause, resume and rate-limit job queues",
                           "  postrider queue list\n"
                           "  postrider queue pause mail --reason 'provider is down'\n"
                           "  postrider queue resume mail\n"
                           "  postrider queue limit mail 100/1m\n");
  auto& chosen = app.flags<QueueOptions>();
  auto list = queue.command("list", "List queues with their job counts, state and rate limit",
                            "  postrider queue list --format json\n");
  list.runs(run_queue_list).get("/api/v1/queues", Role::view);
  list.add_format(chosen.json);
  list.add_database();
  const auto change = [&](const std::string& name, const std::string& purpose,
                          const std::string& examples) {
    auto made = queue.command(name, purpose, examples);
    made.option("name", "QUEUE", chosen.name, "The queue's name").required();
    made.add_operator(chosen.reason, chosen.operator_name);
    made.add_database();
    return made;
  };
  change("pause", "Pause a queue; jobs that are already running continue",
         "  postrider queue pause mail --reason 'provider is down'\n")
      .runs(run_queue_pause)
      .post("/api/v1/queues/{name}/pause", Role::operate, {"reason"});
  change("resume", "Resume a paused queue", "  postrider queue resume mail\n")
      .runs(run_queue_resume)
      .post("/api/v1/queues/{name}/resume", Role::operate, {"reason"});
  auto limit =
      change("limit", "Limit the rate at which a queue's jobs start, across all workers",
             "  postrider queue limit mail 100/1m       start at most 100 jobs per minute\n"
             "  postrider queue limit mail off\n");
  limit.runs(run_queue_limit)
      .post("/api/v1/queues/{name}/limit", Role::operate, {"rate", "reason"});
  limit
      .option("rate", "N/DURATION", chosen.rate,
              "Number of jobs per period, such as 100/1m, or off")
      .required();
}

void declare_jobs_commands(Command program) {
  add_job(program);
  add_queue(program);
}

}  // namespace

void add_job_policy_options(Command app, JobOptions& chosen, const std::string& on_worker_death) {
  app.option("--queue", "QUEUE", chosen.target_queue, "Queue to put the job in [default: default]");
  const auto delays = app.option("--retry-delays", "LIST", chosen.retry_delays,
                                 "Delay before each retry, or none [default: 1s,5s,30s,2m,10m]");
  app.number("--max-attempts", chosen.max_attempts, {1, Route::most_retry_delays + 1},
             "Maximum number of attempts, 1 to 65 [default: 6]")
      .excludes(delays);
  app.option("--backoff", "FIRST[,MAX]", chosen.backoff,
             "Double the retry delay each time, from FIRST up to MAX or 1h")
      .excludes(delays);
  app.number("--jitter", chosen.jitter, {0, 100},
             "Shorten each retry delay at random by up to this percentage [default: 0, or 50 with "
             "--backoff]");
  app.option("--timeout", "DURATION", chosen.timeout, "Timeout of one attempt [default: 10m]");
  app.option("--timeout-limit", "DURATION", chosen.timeout_limit,
             "Maximum to which a running job may extend its timeout [default: 1d]");
  app.number("--priority", chosen.priority, {JobPolicy::least_priority, JobPolicy::most_priority},
             "Priority from -100 to 100; lower numbers run first [default: 0]");
  auto serial_key = app.option("--serial-key", "KEY", chosen.serial_key,
                               "Run jobs that have the same key one after another");
  app.number("--serial-limit", chosen.serial_limit, {1, JobPolicy::most_serial_limit},
             "Maximum number of concurrent jobs with the same serial key, 1 to 1000 [default: 1]")
      .needs(serial_key);
  app.option("--unique-key", "KEY", chosen.unique_key,
             "Do not enqueue the job while one with the same name and key is waiting or running");
  app.choice("--on-worker-death", "fail|retry", chosen.on_worker_death,
             "What happens to the job if its worker crashes [default: " + on_worker_death + "]");
  app.number("--max-deaths", chosen.max_deaths, {0, JobPolicy::most_max_deaths},
             "Maximum number of worker crashes after which the job is still retried, 0 to 100 "
             "[default: 2]");
  auto& hooks = chosen.hooks;
  app.option("--completed-event", "TYPE", hooks.completed_event,
             "Type of the event to write when the job completes");
  app.option("--retry-event", "TYPE", hooks.retry_event,
             "Type of the event to write when the job will be retried");
  app.option("--failed-event", "TYPE", hooks.failed_event,
             "Type of the event to write when the job fails permanently");
  app.option("--death-event", "TYPE", hooks.death_event,
             "Type of the event to write when the job's worker crashes");
}

Feature jobs_feature() {
  return {.name = "jobs",
          .declare_commands = declare_jobs_commands,
          .read_backlogs = read_job_backlogs};
}

}  // namespace postrider::cli
