#include "features/retention/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_purge(Command app) {
  auto purge = app.command(
      "purge", "Delete data that is older than its retention period",
      "  postrider purge                             apply all configured retention periods\n"
      "  postrider purge --events --older-than 30d --dry-run\n"
      "  postrider purge --receipts --older-than 90d --reason 'disk is full'\n\n"
      "An event is kept while it has an unfinished delivery or a dead letter.\n"
      "`postrider relay --loop` purges automatically.");
  purge.runs(run_purge).post(
      "/api/v1/purge", Role::administer,
      {"events", "keys", "receipts", "workers", "older_than", "dry_run", "reason"});
  auto& chosen = app.flags<PurgeOptions>();
  purge.flag("--events", chosen.events, "Purge events; their age counts from their last delivery");
  purge.flag("--keys", chosen.keys, "Purge idempotency keys");
  purge.flag("--receipts", chosen.receipts, "Purge the inbox's receipts of processed messages");
  purge.flag("--workers", chosen.workers, "Purge the records of stopped and crashed workers");
  purge.option("--older-than", "DURATION", chosen.older_than,
               "Use this age instead of the configured retention period");
  purge.flag("--dry-run", chosen.dry_run, "Count the rows instead of deleting them");
  purge.refuses([&chosen] {
    const bool selected = chosen.events || chosen.keys || chosen.receipts || chosen.workers;
    return chosen.older_than && !selected ? "--older-than needs --events, --keys, --receipts or "
                                            "--workers, because each has its own retention period"
                                          : "";
  });
  purge.add_operator(chosen.reason, chosen.operator_name);
  purge.add_format(chosen.json);
  purge.add_database();
}

void add_erase(Command app) {
  auto erase = app.command(
      "erase", "Erase the data of finished events, jobs and sagas",
      "  postrider erase --aggregate customer/42\n"
      "  postrider erase --payload-contains ada@example.org --dry-run\n"
      "  postrider erase --job send_reset --status completed --yes\n"
      "  postrider erase --older-than 30d --discard-dead --yes\n\n"
      "Without --yes, the data is only counted. --type and --payload-contains also select events\n"
      "and stored messages, and the other filters of `job list` select only jobs. If selected\n"
      "data is left, the command names it and exits with 75.");
  erase.runs(run_erase).post("/api/v1/erase", Role::administer,
                             {"aggregate",
                              "saga",
                              "older_than",
                              "ids",
                              "queue",
                              "job",
                              "name",
                              "key",
                              "status",
                              "code",
                              "type",
                              "schedule",
                              "since",
                              "until",
                              "payload_contains",
                              "error_contains",
                              "discard_dead",
                              "dry_run",
                              "yes",
                              "reason"});
  auto& chosen = app.flags<EraseOptions>();
  erase.option("ids", "ID", chosen.jobs.ids, "Ids of jobs, as shown by `job list`");
  const auto aggregate =
      erase.option("--aggregate", "TYPE/ID", chosen.aggregate,
                   "Select this aggregate, with the jobs and sagas that it caused");
  const auto age = erase.option("--older-than", "DURATION", chosen.older_than,
                                "Select the data that is older than this");
  erase.option("--saga", "NAME/KEY", chosen.saga, "Select a saga with its children and events")
      .excludes({aggregate, age});
  add_job_filters(erase, chosen.jobs);
  erase.flag("--discard-dead", chosen.discard_dead,
             "Discard the selected dead letters first, also those of receivers");
  erase.flag("--dry-run", chosen.dry_run,
             "Show the first matches and the total, and change nothing");
  erase.flag("--yes", chosen.yes, "Erase the data; this cannot be undone");
  erase.add_operator(chosen.reason, chosen.operator_name);
  erase.add_format(chosen.json);
  erase.add_database();
}

void declare_retention_commands(Command program) {
  add_purge(program);
  add_erase(program);
}

}  // namespace

Feature retention_feature() {
  return {.name = "retention", .declare_commands = declare_retention_commands};
}

}  // namespace postrider::cli
