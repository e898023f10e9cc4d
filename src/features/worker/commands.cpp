#include "features/worker/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

void add_worker(Command app) {
  auto worker = app.command(
      "worker", "Run jobs with a handler written in any language",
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
  worker.runs(run_worker);
  auto& chosen = app.flags<WorkerCommandOptions>();
  worker
      .option("--queue", "QUEUE[:N]", chosen.queues,
              "Queue to serve; the weight N gives it a larger share of the concurrency; may "
              "be repeated")
      .repeatable();
  worker.option("--from", "URL", chosen.from, "URL of a broker from which to receive jobs");
  worker.option("--from-queue", "QUEUE", chosen.from_queue, "Queue or stream of that broker");
  worker.number("--concurrency", chosen.concurrency, {1, 1000},
                "Maximum number of concurrent jobs, 1 to 1000 [default: 10; with --http, up to 50 "
                "while jobs are quick]");
  worker
      .option("--queue-concurrency", "QUEUE=N", chosen.queue_concurrency,
              "Maximum number of concurrent jobs of one queue; may be repeated")
      .repeatable();
  worker.option("--name", "TEXT", chosen.name,
                "Name of this worker in logs and status output [default: worker]");
  add_handler_options(worker, chosen);
  worker.refuses([&chosen] {
    return handler_count(chosen) == 1
               ? find_handler_fault(chosen)
               : "worker needs --exec CMD or --http URL or --stdio CMD, and only one of them";
  });
  worker.add_database();

  auto list = worker.command("list", "List workers with their queues and running jobs",
                             "  postrider worker list\n"
                             "  postrider worker list --ended --format json\n");
  list.runs(run_worker_list)
      .get("/api/v1/workers", admin::Role::view, {"ended", "limit", "after", "page"});
  list.flag("--ended", chosen.ended, "Include stopped and crashed workers");
  list.number("--limit", chosen.limit, {1, 1000},
              "Maximum number of workers, of the 1000 newest [default: 1000]");
  add_paging(list, chosen.paging);
  list.add_format(chosen.json);
  list.add_database();
}

Command add_attempt_command(Command attempt, const std::string& name, const std::string& purpose,
                            const std::string& examples) {
  auto made = attempt.command(name, purpose, examples);
  auto& chosen = attempt.flags<AttemptOptions>();
  made.option("--delivery", "ID", chosen.delivery, "The job's id [default: POSTRIDER_DELIVERY_ID]");
  made.option("--dispatch", "ID", chosen.dispatch,
              "The attempt's id [default: POSTRIDER_DISPATCH_ID]");
  made.add_format(chosen.json);
  made.add_database();
  return made;
}

void add_attempt(Command app) {
  auto attempt = app.command(
      "attempt", "Check, extend or update the running attempt, from a job handler",
      "  postrider attempt current || exit 75\n"
      "  postrider attempt extend 10m\n"
      "  postrider attempt progress 40 --note 'page 4 of 10'\n"
      "  postrider attempt checkpoint page=4\n\n"
      "Exit codes:\n"
      "  0  The attempt is current.\n"
      "  3  Another attempt has replaced it, or the job has ended. Stop; a result would be "
      "ignored.\n"
      "  4  The attempt is current, but an operator has cancelled the job.");
  auto& chosen = app.flags<AttemptOptions>();
  add_attempt_command(attempt, "current", "Check that this attempt is still the job's current one",
                      "  postrider attempt current || exit 75\n")
      .runs(run_attempt_current);
  add_attempt_command(attempt, "extend", "Extend the attempt's deadline",
                      "  postrider attempt extend 10m\n")
      .runs(run_attempt_extend)
      .option("duration", "DURATION", chosen.duration,
              "New timeout, counted from now, up to the job's timeout_limit")
      .required();
  auto progress =
      add_attempt_command(attempt, "progress", "Report progress, which `job show` displays",
                          "  postrider attempt progress 40 --note 'page 4 of 10'\n");
  progress.runs(run_attempt_progress);
  progress.number("percent", chosen.percent, {0, 100}, "Percentage from 0 to 100").required();
  progress.option("--note", "TEXT", chosen.note,
                  "Short note of up to 200 bytes; do not include secrets");
  add_attempt_command(attempt, "checkpoint",
                      "Save a checkpoint from which the next attempt can resume",
                      "  postrider attempt checkpoint page=4\n"
                      "  postrider attempt checkpoint @state.json\n")
      .runs(run_attempt_checkpoint)
      .option("cursor", "TEXT", chosen.checkpoint,
              "Checkpoint of up to 64 KiB; @FILE reads it from a file, and - from standard input")
      .required();
}

void declare_worker_commands(Command program) {
  add_worker(program);
  add_attempt(program);
}

}  // namespace

Feature worker_feature() {
  return {.name = "worker", .declare_commands = declare_worker_commands};
}

}  // namespace postrider::cli
