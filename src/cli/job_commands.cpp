// The commands of jobs with their options: `job`, `queue`, `worker` and `attempt`.

#include <CLI/CLI.hpp>

#include <postrider/job.hpp>
#include <postrider/job_operations.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

using CLI::App;

constexpr const char* an_id = "0190a1b2-c3d4-7e5f-8a9b-0c1d2e3f4a5b";

void add_job_id(App& app, JobOptions& chosen) {
  app.add_option("id", chosen.id, "The job's id, as shown by `job list`")
      ->type_name("ID")
      ->required();
}

void add_event_options(App& app, EventOptions& event) {
  app.add_option("--type", event.type, "Event type [default: the job's name]")->type_name("TYPE");
  app.add_option("--payload", event.payload,
                 "Payload; @FILE reads it from a file, and - from standard input")
      ->type_name("TEXT");
  app.add_option("--content-type", event.content_type,
                 "Media type of the payload [default: application/json]")
      ->type_name("TYPE");
  app.add_option("--header", event.headers, "Event header; may be repeated")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  app.add_option("--aggregate", event.aggregate, "Aggregate that the event belongs to")
      ->type_name("TYPE/ID");
  app.add_option("--id", event.id, "Event id [default: a new UUID]")->type_name("UUID");
}

void add_due_options(App& app, EventOptions& event) {
  auto* at =
      app.add_option("--available-at", event.available_at, "Do not run the job before this time")
          ->type_name("TIME");
  app.add_option("--delay", event.delay,
                 "Do not run the job until this long from now [default: 0s]")
      ->type_name("DURATION")
      ->excludes(at);
}

void add_policy_options(App& app, JobOptions& chosen) {
  app.add_option("--retry-delays", chosen.retry_delays,
                 "Delay before each retry, or none [default: 1s,5s,30s,2m,10m]")
      ->type_name("LIST");
  app.add_option("--timeout", chosen.timeout, "Timeout of one attempt [default: 10m]")
      ->type_name("DURATION");
  app.add_option("--timeout-limit", chosen.timeout_limit,
                 "Maximum to which a running job may extend its timeout [default: 1d]")
      ->type_name("DURATION");
  app.add_option("--priority", chosen.priority,
                 "Priority from -100 to 100; lower numbers run first [default: 0]")
      ->type_name("N")
      ->check(between(JobPolicy::least_priority, JobPolicy::most_priority));
  auto* serial_key = app.add_option("--serial-key", chosen.serial_key,
                                    "Run jobs that have the same key one after another")
                         ->type_name("KEY");
  app.add_option(
         "--serial-limit", chosen.serial_limit,
         "Maximum number of concurrent jobs with the same serial key, 1 to 1000 [default: 1]")
      ->type_name("N")
      ->check(between(1, JobPolicy::most_serial_limit))
      ->needs(serial_key);
  app.add_option(
         "--unique-key", chosen.unique_key,
         "Do not enqueue the job while one with the same name and key is waiting or running")
      ->type_name("KEY");
  app.add_option("--on-worker-death", chosen.on_worker_death,
                 "What happens to the job if its worker crashes [default: fail]")
      ->type_name("fail|retry")
      ->check(one_of({"fail", "retry"}));
  app.add_option("--max-deaths", chosen.max_deaths,
                 "Maximum number of worker crashes after which the job is still retried, 0 to 100 "
                 "[default: 2]")
      ->type_name("N")
      ->check(between(0, JobPolicy::most_max_deaths));
  auto& hooks = chosen.hooks;
  app.add_option("--completed-event", hooks.completed_event,
                 "Type of the event to write when the job completes")
      ->type_name("TYPE");
  app.add_option("--retry-event", hooks.retry_event,
                 "Type of the event to write when the job will be retried")
      ->type_name("TYPE");
  app.add_option("--failed-event", hooks.failed_event,
                 "Type of the event to write when the job fails permanently")
      ->type_name("TYPE");
  app.add_option("--death-event", hooks.death_event,
                 "Type of the event to write when the job's worker crashes")
      ->type_name("TYPE");
}

void add_job_enqueue(App& job, Options& options) {
  auto* enqueue =
      command(job, "enqueue", "Enqueue a job directly, without a route",
              "  postrider job enqueue ship_order --queue shipping --payload '{\"order\":17}'\n"
              "  postrider job enqueue send_report --queue mail --delay 2h --unique-key report\n"
              "  postrider job enqueue rebuild --queue slow --timeout 1h --retry-delays none\n");
  auto& chosen = options.job;
  enqueue->add_option("name", chosen.name, "The job's name, which selects its handler")
      ->type_name("JOB")
      ->required();
  enqueue->add_option("--queue", chosen.queue, "Queue to put the job in")
      ->type_name("QUEUE")
      ->required();
  add_event_options(*enqueue, chosen.event);
  add_due_options(*enqueue, chosen.event);
  add_policy_options(*enqueue, chosen);
  add_operator(*enqueue, chosen.reason, chosen.operator_name);
  add_format(*enqueue, chosen.json);
  add_database(*enqueue, options.database);
}

void add_job_list(App& job, Options& options) {
  auto* list = command(job, "list", "List jobs, newest first, without their payloads",
                       "  postrider job list --queue shipping --status failed\n"
                       "  postrider job list --job ship_order --limit 1000 --format json\n");
  auto& chosen = options.job;
  list->add_option("--queue", chosen.queue, "Filter by queue")->type_name("QUEUE");
  list->add_option("--job", chosen.name, "Filter by job name")->type_name("JOB");
  list->add_option(
          "--status", chosen.status,
          "Filter by status: pending, dispatched, completed, failed, discarded or cancelled")
      ->type_name("STATUS")
      ->check(one_of({"pending", "dispatched", "completed", "failed", "discarded", "cancelled"}));
  add_time_window(*list, chosen.since, chosen.until, "Finished, started or due");
  list->add_option("--after", chosen.after,
                   "Continue after this position, which the previous page printed")
      ->type_name("ID");
  list->add_option("--limit", chosen.limit, "Maximum number of jobs, up to 10000 [default: 100]")
      ->type_name("N")
      ->check(between(1, static_cast<std::int64_t>(most_listed)));
  add_format(*list, chosen.json);
  add_database(*list, options.database);
}

void add_job(App& app, Options& options) {
  auto* job = command(app, "job", "Enqueue, list, cancel and reschedule jobs",
                      "  postrider job enqueue ship_order --queue shipping\n"
                      "  postrider job list --status failed\n");
  job->require_subcommand(1);
  auto& chosen = options.job;
  add_job_enqueue(*job, options);
  add_job_list(*job, options);
  auto* show = command(*job, "show", "Show one job with its worker, progress and deadline",
                       std::string("  postrider job show ") + an_id + "\n");
  add_job_id(*show, chosen);
  add_format(*show, chosen.json);
  add_database(*show, options.database);

  auto* cancel =
      command(*job, "cancel", "Cancel a waiting job, or ask a running job to stop",
              std::string("  postrider job cancel ") + an_id + " --reason 'order withdrawn'\n");
  add_job_id(*cancel, chosen);
  add_operator(*cancel, chosen.reason, chosen.operator_name);
  add_format(*cancel, chosen.json);
  add_database(*cancel, options.database);

  auto* move = command(*job, "reschedule", "Change when a waiting job runs",
                       std::string("  postrider job reschedule ") + an_id + "\n" +
                           "  postrider job reschedule " + an_id + " --delay 2h\n\n" +
                           "Without --available-at or --delay, the job is due immediately.");
  add_job_id(*move, chosen);
  add_due_options(*move, chosen.event);
  add_operator(*move, chosen.reason, chosen.operator_name);
  add_format(*move, chosen.json);
  add_database(*move, options.database);
}

void add_queue(App& app, Options& options) {
  auto* queue = command(app, "queue", "List, pause, resume and rate-limit job queues",
                        "  postrider queue list\n"
                        "  postrider queue pause mail --reason 'provider is down'\n"
                        "  postrider queue resume mail\n"
                        "  postrider queue limit mail 100/1m\n");
  queue->require_subcommand(1);
  auto& chosen = options.queue;
  auto* list = command(*queue, "list", "List queues with their job counts, state and rate limit",
                       "  postrider queue list --format json\n");
  add_format(*list, chosen.json);
  add_database(*list, options.database);
  const auto change = [&](const std::string& name, const std::string& purpose,
                          const std::string& examples) {
    auto* made = command(*queue, name, purpose, examples);
    made->add_option("name", chosen.name, "The queue's name")->type_name("QUEUE")->required();
    add_operator(*made, chosen.reason, chosen.operator_name);
    add_database(*made, options.database);
    return made;
  };
  change("pause", "Pause a queue; jobs that are already running continue",
         "  postrider queue pause mail --reason 'provider is down'\n");
  change("resume", "Resume a paused queue", "  postrider queue resume mail\n");
  auto* limit =
      change("limit", "Limit the rate at which a queue's jobs start, across all workers",
             "  postrider queue limit mail 100/1m       start at most 100 jobs per minute\n"
             "  postrider queue limit mail off\n");
  limit->add_option("rate", chosen.rate, "Number of jobs per period, such as 100/1m, or off")
      ->type_name("N/DURATION")
      ->required();
}

void add_worker(App& app, Options& options) {
  auto* worker = command(
      app, "worker", "Run jobs with a handler written in any language",
      "  postrider worker --queue mail --stdio node handlers.js\n"
      "  postrider worker --queue shipping --exec python3 ship_order.py\n"
      "  postrider worker --queue mail:3 --queue reports --concurrency 20 --exec ./handle\n"
      "  postrider worker --queue mail --http http://127.0.0.1:8080/jobs\n"
      "  postrider worker --from amqp://rabbit/jobs --from-queue shipping --exec ./handle\n"
      "  postrider worker list\n\n"
      "--exec or --stdio must come last, because everything after it is the handler's command.\n"
      "With --exec, the command reads the event as one line of JSON from standard input. It exits\n"
      "with 0 for success, 75 for a retry, or any other code for a failure. With --stdio, the\n"
      "command keeps running and handles many jobs concurrently: by default as many as it asks\n"
      "for, or 100.\n\n"
      "Use --from for routes that have both `job` and `to`. The relay publishes their jobs to a\n"
      "broker, and --from-queue names the existing queue or stream in which they arrive. Use "
      "--queue\n"
      "for all other jobs. Put a URL with a password in worker.from or POSTRIDER_WORKER_FROM.\n\n"
      "On SIGTERM or SIGINT, the worker waits for running jobs. A second signal asks them to "
      "stop.\n"
      "The exit code is 75 if unfinished jobs were returned to their queues.");
  worker->require_subcommand(0, 1);
  auto& chosen = options.worker;
  worker
      ->add_option("--queue", chosen.queues,
                   "Queue to serve; the weight N gives it a larger share of the concurrency; may "
                   "be repeated")
      ->type_name("QUEUE[:N]")
      ->allow_extra_args(false);
  worker->add_option("--from", chosen.from, "URL of a broker from which to receive jobs")
      ->type_name("URL");
  worker->add_option("--from-queue", chosen.from_queue, "Queue or stream of that broker")
      ->type_name("QUEUE");
  worker
      ->add_option(
          "--concurrency", chosen.concurrency,
          "Maximum number of concurrent jobs, 1 to 1000 [default: 10; with --http, up to 50 "
          "while jobs are quick]")
      ->type_name("N")
      ->check(between(1, 1000));
  worker
      ->add_option("--name", chosen.name,
                   "Name of this worker in logs and status output [default: worker]")
      ->type_name("TEXT");
  add_handler_options(*worker, chosen);
  add_database(*worker, options.database);

  auto* list = command(*worker, "list", "List workers with their queues and running jobs",
                       "  postrider worker list\n"
                       "  postrider worker list --ended --format json\n");
  list->add_flag("--ended", chosen.ended, "Include stopped and crashed workers");
  add_format(*list, chosen.json);
  add_database(*list, options.database);
}

App* add_attempt_command(App& attempt, const std::string& name, const std::string& purpose,
                         const std::string& examples, Options& options) {
  auto* made = command(attempt, name, purpose, examples);
  auto& chosen = options.attempt;
  made->add_option("--delivery", chosen.delivery, "The job's id [default: POSTRIDER_DELIVERY_ID]")
      ->type_name("ID");
  made->add_option("--dispatch", chosen.dispatch,
                   "The attempt's id [default: POSTRIDER_DISPATCH_ID]")
      ->type_name("ID");
  add_format(*made, chosen.json);
  add_database(*made, options.database);
  return made;
}

void add_attempt(App& app, Options& options) {
  auto* attempt =
      command(app, "attempt", "Check, extend or update the running attempt, from a job handler",
              "  postrider attempt current || exit 75\n"
              "  postrider attempt extend 10m\n"
              "  postrider attempt progress 40 --note 'page 4 of 10'\n"
              "  postrider attempt checkpoint page=4\n\n"
              "Exit codes:\n"
              "  0  The attempt is current.\n"
              "  3  Another attempt has replaced it, or the job has ended. Stop; a result would be "
              "ignored.\n"
              "  4  The attempt is current, but an operator has cancelled the job.");
  attempt->require_subcommand(1);
  auto& chosen = options.attempt;
  add_attempt_command(*attempt, "current", "Check that this attempt is still the job's current one",
                      "  postrider attempt current || exit 75\n", options);
  add_attempt_command(*attempt, "extend", "Extend the attempt's deadline",
                      "  postrider attempt extend 10m\n", options)
      ->add_option("duration", chosen.duration,
                   "New timeout, counted from now, up to the job's timeout_limit")
      ->type_name("DURATION")
      ->required();
  auto* progress =
      add_attempt_command(*attempt, "progress", "Report progress, which `job show` displays",
                          "  postrider attempt progress 40 --note 'page 4 of 10'\n", options);
  progress->add_option("percent", chosen.percent, "Percentage from 0 to 100")
      ->type_name("N")
      ->required()
      ->check(between(0, 100));
  progress
      ->add_option("--note", chosen.note, "Short note of up to 200 bytes; do not include secrets")
      ->type_name("TEXT");
  add_attempt_command(*attempt, "checkpoint",
                      "Save a checkpoint from which the next attempt can resume",
                      "  postrider attempt checkpoint page=4\n"
                      "  postrider attempt checkpoint @state.json\n",
                      options)
      ->add_option(
          "cursor", chosen.checkpoint,
          "Checkpoint of up to 64 KiB; @FILE reads it from a file, and - from standard input")
      ->type_name("TEXT")
      ->required();
}

}  // namespace

void add_handler_options(App& app, WorkerCommandOptions& chosen) {
  auto* http = app.add_option("--http", chosen.http,
                              "Handler endpoint that receives one POST request per attempt")
                   ->type_name("URL");
  app.add_option("--http-header", chosen.http_headers,
                 "Request header; may be repeated, and may use ${VARIABLE}")
      ->type_name("'NAME: VALUE'")
      ->allow_extra_args(false)
      ->needs(http);
  app.add_option("--http-ca-file", chosen.http_ca_file,
                 "CA certificates for HTTPS [default: the system's]")
      ->type_name("FILE")
      ->needs(http);
  app.add_option("--http-timeout", chosen.http_timeout,
                 "Timeout for the response [default: the attempt's timeout]")
      ->type_name("DURATION")
      ->needs(http);
  app.add_option("--http-connect-timeout", chosen.http_connect_timeout,
                 "Timeout for connecting [default: 10s]")
      ->type_name("DURATION")
      ->needs(http);
  app.add_option("--exec", chosen.exec, "Handler command that is started once for each attempt")
      ->type_name("CMD...")
      ->excludes(http);
  app.add_option("--exec-output", chosen.exec_output,
                 "Whether to discard the command's output, show its end after a failure, or show "
                 "all of it [default: discard]")
      ->type_name("discard|tail|inherit")
      ->check(one_of({"discard", "tail", "inherit"}));
  app.add_flag("--exec-retry-all", chosen.exec_retry_all,
               "Retry after every exit code other than 0, not only after 75");
  app.add_option("--stdio", chosen.stdio,
                 "Handler command that keeps running and communicates over standard input and "
                 "output, or - for the parent process")
      ->type_name("CMD...")
      ->excludes(http);
  app.add_option("--log-level", chosen.log_level, "Minimum log level [default: info]")
      ->type_name("debug|info|warning|error");
  app.add_option("--log-format", chosen.log_format,
                 "Log format; auto is text on a terminal and JSON elsewhere [default: auto]")
      ->type_name("auto|json|text");
}

void add_job_commands(App& app, Options& options) {
  add_job(app, options);
  add_queue(app, options);
  add_worker(app, options);
  add_attempt(app, options);
}

}  // namespace postrider::cli
