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
             "max_attempts",  "backoff",         "jitter",       "replace",
             "fairness_key",  "expires_after",   "on_failed"});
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

void add_job_search_options(Command app, JobSearchOptions& chosen) {
  add_job_filters(app, chosen);
  app.option("--after", "ID", chosen.after,
             "Continue after this position, which the previous page printed");
  app.option("--scan-timeout", "DURATION", chosen.scan_timeout,
             "Stop a long search after this time");
}

void add_cause_filter(Command app, JobSearchOptions& chosen) {
  app.option("--cause", "CAUSE", chosen.cause,
             "Filter failed jobs by a cause that `job list --by-cause` has shown");
}

/// A viewer must not learn what a payload or an error contains, not even from a count.
Command::Parameters search_parameters(Role role, const Command::Parameters& more = {}) {
  Command::Parameters names{"queue", "job", "status", "after", "limit",    "since",       "until",
                            "name",  "key", "code",   "type",  "schedule", "scan_timeout"};
  if (role != Role::view) names.insert(names.end(), {"payload_contains", "error_contains"});
  names.insert(names.end(), more.begin(), more.end());
  return names;
}

void add_job_list(Command job) {
  auto list = job.command("list", "List and search jobs, newest first",
                          "  postrider job list --queue shipping --status failed\n"
                          "  postrider job list --name invoice --payload-contains c-1042\n"
                          "  postrider job list --job ship_order --limit 1000 --format json\n");
  list.runs(run_job_list)
      .get("/api/v1/jobs", Role::view, search_parameters(Role::view, {"by_cause", "ids"}))
      .post("/api/v1/jobs/search", Role::operate,
            search_parameters(Role::operate, {"by_cause", "cause"}), run_job_search_for_api,
            "Search jobs by their payloads and errors, with previews; each call is audited");
  auto& chosen = job.flags<JobSearchOptions>();
  add_job_search_options(list, chosen);
  add_cause_filter(list, chosen);
  list.option("--ids", "ID,ID", chosen.id_list, "Filter by job ids, separated by commas");
  list.flag("--by-cause", chosen.by_cause,
            "Group the newest 10000 failed jobs by their errors, which may be confidential");
  list.number("--limit", chosen.limit, {1, static_cast<std::int64_t>(most_listed)},
              "Maximum number of jobs, up to 10000 [default: 100]");
  list.flag("--preview", chosen.preview,
            "Show the start of each payload and error, which may be confidential");
  list.add_format(chosen.json);
  list.add_database();
}

Command add_job_action(Command job, const std::string& name, const std::string& purpose,
                       const std::string& examples) {
  auto action = job.command(name, purpose, examples);
  auto& chosen = job.flags<JobSearchOptions>();
  action.option("id", "ID", chosen.id, "A job's id, as shown by `job list`");
  action.option("ids", "ID", chosen.ids, "Further ids");
  add_job_search_options(action, chosen);
  if (name == "retry" || name == "discard") add_cause_filter(action, chosen);
  action.number("--limit", chosen.limit, {1, 1'000'000},
                "Maximum number of jobs [default: 1000000]");
  action.flag("--all", chosen.all, "Select all jobs; required if no id or filter is given");
  action.flag("--dry-run", chosen.dry_run,
              "Show the first matches and the total, and change nothing");
  add_batch_options(action, chosen.batches);
  action.flag("--yes", chosen.yes, "Do not ask for confirmation");
  action.add_operator(chosen.reason, chosen.operator_name);
  action.add_format(chosen.json);
  action.add_database();
  return action;
}

void add_job_actions(Command job) {
  const auto selection = search_parameters(
      Role::operate, {"ids", "all", "dry_run", "yes", "reason", "list_batches", "batch"});
  auto with_cause = selection;
  with_cause.emplace_back("cause");
  add_job_action(
      job, "retry", "Retry jobs that have failed or wait for a retry, now",
      std::string("  postrider job retry ") + an_id + "\n" +
          "  postrider job retry --job send_invoice --error-contains KeyError --dry-run\n"
          "  postrider job retry --queue mail --status failed --since 2h --yes\n\n"
          "A failed job keeps its id, and gets a new set of attempts.")
      .runs(run_job_retry)
      .post("/api/v1/jobs/retry", Role::operate, with_cause);
  add_job_action(job, "discard", "Give up failed jobs, and release the keys that they hold up",
                 "  postrider job discard --job send_invoice --code timed_out --dry-run\n")
      .runs(run_job_discard)
      .post("/api/v1/jobs/discard", Role::operate, with_cause);
  add_job_action(job, "cancel", "Cancel waiting jobs, or ask running jobs to stop",
                 std::string("  postrider job cancel ") + an_id + " --reason 'order withdrawn'\n" +
                     "  postrider job cancel --job send_newsletter --status pending\n")
      .runs(run_job_cancel)
      .post("/api/v1/jobs/{id}/cancel", Role::operate, {"reason"})
      .post("/api/v1/jobs/cancel", Role::operate, selection, run_jobs_cancel);
  add_job_action(job, "rerun", "Run completed, cancelled or discarded jobs again, as new jobs",
                 std::string("  postrider job rerun ") + an_id + "\n" +
                     "  postrider job rerun --job export --status completed --since 1d\n")
      .runs(run_job_rerun)
      .post("/api/v1/jobs/rerun", Role::operate, selection);
}

void add_job(Command app) {
  auto job = app.command("job", "Enqueue, find, retry, cancel and reschedule jobs",
                         "  postrider job enqueue ship_order --queue shipping\n"
                         "  postrider job list --status failed\n");
  auto& chosen = app.flags<JobOptions>();
  add_job_enqueue(job);
  add_job_list(job);
  auto show =
      job.command("show", "Show one job with its progress, its attempts and its latest error",
                  std::string("  postrider job show ") + an_id + "\n");
  show.runs(run_job_show).get("/api/v1/jobs/{id}", Role::view);
  add_job_id(show, chosen);
  show.add_format(chosen.json);
  show.add_database();

  auto errors = job.command(
      "errors",
      "Print the messages and stack traces of a job's failures, which may be confidential",
      std::string("  postrider job errors ") + an_id + "\n");
  errors.runs(run_job_errors).post("/api/v1/jobs/{id}/errors", Role::operate);
  add_job_id(errors, chosen);
  errors.add_format(chosen.json);
  errors.add_database();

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

  add_job_actions(job);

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
  list.runs(run_queue_list).get("/api/v1/queues", Role::view, {"limit", "after", "page"});
  list.number("--limit", chosen.limit, {1, 10'000},
              "Maximum number of queues, up to 10000 [default: 1000, or all as JSON]");
  add_paging(list, chosen.paging);
  list.add_format(chosen.json);
  list.add_database();
  const auto change = [&](const std::string& name, const std::string& purpose,
                          const std::string& examples) {
    auto made = queue.command(name, purpose, examples);
    made.option("name", "QUEUE", chosen.name, "The queue's name").required();
    made.add_operator(chosen.reason, chosen.operator_name);
    if (name != "resume")
      made.flag("--in-advance", chosen.in_advance, "Accept a queue that has no job or worker yet");
    made.add_format(chosen.json);
    made.add_database();
    return made;
  };
  change("pause", "Pause a queue; jobs that are already running continue",
         "  postrider queue pause mail --reason 'provider is down'\n")
      .runs(run_queue_pause)
      .post("/api/v1/queues/{name}/pause", Role::operate, {"in_advance", "reason"});
  change("resume", "Resume a paused queue", "  postrider queue resume mail\n")
      .runs(run_queue_resume)
      .post("/api/v1/queues/{name}/resume", Role::operate, {"reason"});
  auto limit =
      change("limit", "Limit the rate at which a queue's jobs start, across all workers",
             "  postrider queue limit mail 100/1m       start at most 100 jobs per minute\n"
             "  postrider queue limit mail off\n");
  limit.runs(run_queue_limit)
      .post("/api/v1/queues/{name}/limit", Role::operate, {"rate", "in_advance", "reason"});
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

void add_job_filters(Command app, JobSearchOptions& chosen) {
  app.option("--queue", "QUEUE", chosen.queue, "Filter by queue");
  app.option("--job", "JOB", chosen.job, "Filter by job name");
  app.option("--name", "TEXT", chosen.name, "Filter by a part of the job name, in any case");
  app.option("--key", "KEY", chosen.key,
             "Filter by unique key, serial key, aggregate id or aggregate TYPE/ID");
  app.option("--status", "STATUS", chosen.status,
             "Filter by status: pending, dispatched (or running), completed, failed, discarded or "
             "cancelled")
      .one_of(
          {"pending", "dispatched", "running", "completed", "failed", "discarded", "cancelled"});
  app.option("--code", "CODE", chosen.code, "Filter by failure code");
  app.add_type_filter(chosen.type);
  app.option("--schedule", "NAME", chosen.schedule, "Filter by the schedule that enqueued the job");
  app.option("--since", "WHEN", chosen.since,
             "Finished, started or due at or after this time, or this long ago");
  app.option("--until", "WHEN", chosen.until,
             "Finished, started or due at or before this time, or this long ago");
  app.option("--payload-contains", "TEXT", chosen.payload_contains,
             "Filter by text in the payload");
  app.option("--error-contains", "TEXT", chosen.error_contains,
             "Filter by text in an error message, in any case");
}

void add_job_policy_options(Command app, JobOptions& chosen, const std::string& on_worker_death) {
  app.option("--queue", "QUEUE", chosen.target_queue, "Queue to put the job in [default: default]");
  const auto delays = app.option(
      "--retry-delays", "LIST", chosen.retry_delays,
      "Delay before each retry, or none [default: 1s,5s,30s,2m,10m,30m, then 1h for a day]");
  app.number("--max-attempts", chosen.max_attempts, {1, Route::most_retry_delays + 1},
             "Maximum number of attempts, 1 to 65 [default: 31]")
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
  app.choice("--on-failed", "halt|skip", chosen.on_failed,
             "Whether a dead letter holds up the later jobs of its serial key [default: halt if "
             "the limit is 1, except for a schedule]");
  app.option("--unique-key", "KEY", chosen.unique_key,
             "Do not enqueue the job while one with the same name and key is waiting");
  app.option("--fairness-key", "KEY", chosen.fairness_key,
             "Serve jobs with different keys, such as tenants, round robin");
  app.option("--expires-after", "DURATION", chosen.expires_after,
             "Cancel the job if it has not started this long after it is first due");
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
