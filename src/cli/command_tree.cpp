// Every command with its options, but for the groups that have a *_commands.cpp of their own. Only
// these files, command_parts.cpp and command_line.cpp see CLI11.

#include "cli/command_tree.hpp"

#include <CLI/CLI.hpp>
#include <sstream>

#include "cli/command_parts.hpp"
#include "simulation/simulator.hpp"

namespace postrider::cli {
namespace {

using CLI::App;

constexpr std::int64_t most_count = 1'000'000'000'000;

// The help says in words, or a usage error does, what an option needs and excludes; CLI11 would put
// all of it before the description.
class PlainFormatter final : public CLI::Formatter {
 public:
  PlainFormatter() { column_width(name_width); }
  std::string make_option_opts(const CLI::Option* option) const override {
    const auto type = option->get_type_name();
    return type.empty() ? "" : " " + type;
  }

  /// Wraps the description at spaces. CLI11 indents the lines that follow the first.
  std::string make_option_desc(const CLI::Option* option) const override {
    std::istringstream words(option->get_description());
    std::string text;
    std::size_t line_start = 0;
    for (std::string word; words >> word;) {
      // A default stays on one line with its label.
      if (std::string rest; word.starts_with("[default") && std::getline(words, rest)) word += rest;
      if (!text.empty()) {
        const bool fits = text.size() - line_start + 1 + word.size() <= description_width;
        text += fits ? ' ' : '\n';
        if (!fits) line_start = text.size();
      }
      text += word;
    }
    return text;
  }

 private:
  static constexpr std::size_t name_width = 32;
  static constexpr std::size_t description_width = 68;
};

void add_init(App& app, Options& options) {
  auto* init = command(app, "init", "Create a postrider.toml with comments and one route",
                       "  postrider init --store sqlite:app.db --to file:events.jsonl\n"
                       "  postrider init --store 'postgresql://app@localhost/app' --to stdout:\n");
  init->add_option("--store", options.init.store, "Database URL [default: sqlite:app.db]")
      ->type_name("URL");
  init->add_option("--to", options.init.to,
                   "Destination URL for all events [default: file:events.jsonl]")
      ->type_name("URL");
  init->add_option("--config", options.database.config, "File to create [default: postrider.toml]")
      ->type_name("FILE");
  init->add_flag("--force", options.init.force, "Overwrite the file if it exists");
}

void add_migrate(App& app, Options& options) {
  auto* migrate = command(app, "migrate", "Create the database tables, or upgrade them",
                          "  postrider migrate\n"
                          "  postrider migrate --status\n"
                          "  postrider migrate --print > postrider.sql\n"
                          "  postrider migrate --write db/migration --from-step 5\n"
                          "  postrider migrate --adopt outbox --with-rows --map type=kind\n"
                          "  postrider migrate --down-to 0\n");
  auto& chosen = options.migrate;
  auto* print = migrate->add_flag("--print", chosen.print, "Print the SQL instead of running it");
  auto* status = migrate->add_flag("--status", chosen.status,
                                   "List the migrations and show which are applied");
  auto* down = migrate
                   ->add_option("--down-to", chosen.down_to,
                                "Roll back all migrations after number N; 0 rolls back all of them")
                   ->type_name("N")
                   ->check(CLI::Range(0, 999).description(""));
  migrate
      ->add_flag("--even-with-rows", chosen.even_with_rows, "Roll back even if that deletes data")
      ->needs(down);
  print->excludes(status)->excludes(down);
  status->excludes(down);
  auto* adopt = migrate->add_option("--adopt", chosen.adopt,
                                    "Also relay the rows of an existing outbox table");
  adopt->type_name("TABLE")->excludes(status)->excludes(down);
  migrate
      ->add_flag("--with-rows", chosen.with_rows,
                 "With --adopt, also send the unsent rows that the table already has")
      ->needs(adopt);
  migrate
      ->add_option("--map", chosen.map,
                   "With --adopt, map fields to columns, as in type=kind,sent=done")
      ->type_name("FIELD=COLUMN")
      ->needs(adopt);
  migrate
      ->add_flag("--delete-rows", chosen.delete_rows,
                 "With --adopt, make the relay delete each row that it has processed")
      ->needs(adopt);
  migrate
      ->add_flag("--grants", chosen.grants,
                 "Also create database roles, each with only the privileges it needs")
      ->excludes(status, down, adopt);
  migrate
      ->add_option("--write", chosen.write,
                   "Write one SQL file per migration to this directory instead of running them")
      ->type_name("PATH")
      ->excludes(print, status, down, adopt, "--grants");
  for (auto* option :
       {migrate->add_option("--from-step", chosen.from_step,
                            "First migration to print or write [default: 1]"),
        migrate->add_option("--to-step", chosen.to_step,
                            "Last migration to print or write [default: the latest]")})
    option->type_name("N")->check(between(1, 999))->excludes(adopt, "--grants");
  migrate
      ->add_flag(
          "--without-view", chosen.without_view,
          "With --print or --write, omit the view `outbox`, in case you have a table of that name")
      ->excludes(adopt, "--grants");
  migrate->add_option("--release", chosen.release, "Stop relaying an adopted table")
      ->type_name("TABLE")
      ->excludes(status, down, adopt, "--grants", "--write");
  add_database(*migrate, options.database);
}

void add_target(App& app, Options& options) {
  auto* target = command(app, "target", "List and reset dead, moved or throttled Telegram chats",
                         "  postrider target list\n"
                         "  postrider target revive telegram:123456 42\n");
  target->require_subcommand(1);
  auto& chosen = options.target;
  auto* list = command(*target, "list", "List dead, moved and throttled chats, newest first",
                       "  postrider target list --limit 1000 --format json\n");
  list->add_option("--limit", chosen.limit, "Maximum number of chats, up to 100000 [default: 100]")
      ->type_name("N")
      ->check(between(1, 100'000));
  add_format(*list, chosen.json);
  add_database(*list, options.database);
  auto* revive =
      command(*target, "revive", "Clear a chat's recorded state so that it receives messages again",
              "  postrider target revive telegram:123456 42 --reason 'sent /start'\n");
  revive
      ->add_option("destination", chosen.destination, "The destination, as shown by `target list`")
      ->required();
  revive->add_option("target", chosen.target, "The chat's id")->required();
  add_operator(*revive, chosen.reason, chosen.operator_name);
  add_database(*revive, options.database);
}

void add_to(App& app, DatabaseOptions& options) {
  app.add_option("--to", options.to, "Send all events to this URL; no configuration file is needed")
      ->type_name("URL");
}

void add_relay(App& app, Options& options) {
  auto* relay =
      command(app, "relay", "Deliver events from the outbox to their destinations",
              "  postrider relay                        run one pass and exit\n"
              "  postrider relay --drain                run until nothing is left to send\n"
              "  postrider relay --loop                 run until SIGTERM or SIGINT\n"
              "  postrider relay --loop --sleep 5\n"
              "  postrider relay --store sqlite:app.db --to file:events.jsonl\n");
  auto& chosen = options.relay;
  auto* loop = relay->add_flag("--loop", chosen.loop, "Run as a daemon until SIGTERM or SIGINT");
  auto* drain = relay->add_flag("--drain", chosen.drain, "Run until nothing is left to send");
  relay
      ->add_option("--max-passes", chosen.max_passes,
                   "Maximum number of passes with --drain [default: no limit]")
      ->type_name("N")
      ->check(between(1, 1'000'000))
      ->needs(drain);
  relay
      ->add_option("--sleep", chosen.sleep,
                   "Poll every N seconds while idle, 1 to 3600; overrides relay.sleep")
      ->type_name("N")
      ->check(between(1, 3600));
  relay
      ->add_option("--listen", chosen.listen,
                   "Address of the dashboard, API and metrics, or off [default: auto, which is "
                   "127.0.0.1:7678 if that is free]")
      ->type_name("ADDRESS:PORT")
      ->needs("--loop");
  relay
      ->add_option("--log-level", chosen.log_level,
                   "Minimum log level [default: info with --loop, otherwise warning]")
      ->type_name("debug|info|warning|error");
  relay
      ->add_option("--log-format", chosen.log_format,
                   "Log format; auto is text on a terminal and JSON elsewhere [default: auto]")
      ->type_name("auto|json|text");
  add_to(*relay, options.database);
  add_format(*relay, chosen.json);
  add_database(*relay, options.database);
  loop->excludes(drain);
}

void add_emit(App& app, Options& options) {
  auto* emit = command(
      app, "emit", "Write events to the outbox",
      "  postrider emit --type order.placed --aggregate order/1 --payload '{\"id\":1}'\n"
      "  postrider emit --type report.made --payload @report.pdf --content-type application/pdf\n"
      "  postrider emit --type order.placed --key orders-api/request-17 --payload '{}'\n"
      "  postrider emit --type reminder.sent --available-at 2026-12-01T08:00:00+01:00\n"
      "  date | postrider emit --type clock.read --payload - --content-type text/plain\n"
      "  postrider emit --jsonl < events.jsonl\n");
  auto& chosen = options.emit;
  auto* type = emit->add_option("--type", chosen.type, "Event type, such as order.placed")
                   ->type_name("TYPE");
  emit->add_option(
          "--aggregate", chosen.aggregate,
          "Aggregate that the event belongs to; the events of one aggregate are delivered in order")
      ->type_name("TYPE/ID")
      ->needs(type);
  emit->add_option("--aggregate-version", chosen.aggregate_version,
                   "Version number, which must be unique within the aggregate")
      ->type_name("N")
      ->needs(type);
  emit->add_option("--payload", chosen.payload,
                   "Payload; @FILE reads it from a file, and - from standard input")
      ->type_name("TEXT")
      ->needs(type);
  emit->add_option("--content-type", chosen.content_type,
                   "Media type of the payload [default: application/json]")
      ->type_name("TYPE")
      ->needs(type);
  emit->add_option("--header", chosen.headers, "Event header; may be repeated")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false)
      ->needs(type);
  emit->add_option("--id", chosen.id, "Event id [default: a new UUID]")
      ->type_name("UUID")
      ->needs(type);
  emit->add_option("--key", chosen.key,
                   "Idempotency key; repeating the command writes no second event")
      ->type_name("SCOPE/KEY")
      ->needs(type);
  auto* available_at = emit->add_option("--available-at", chosen.available_at,
                                        "Do not deliver the event before this time")
                           ->type_name("TIME")
                           ->needs(type);
  emit->add_option("--delay", chosen.delay,
                   "Delay the delivery by this long, measured by this machine's clock")
      ->type_name("DURATION")
      ->needs(type)
      ->excludes(available_at);
  auto* jsonl = emit->add_flag("--jsonl", chosen.jsonl,
                               "Read events from standard input, one JSON object per line");
  emit->add_option("--from-line", chosen.from_line, "With --jsonl, start at this line [default: 1]")
      ->type_name("N")
      ->check(between(1, most_count))
      ->needs(jsonl);
  type->excludes(jsonl);
  add_database(*emit, options.database);
}

void add_status(App& app, Options& options) {
  auto* status =
      command(app, "status", "Show the backlog and the state of routes, queues and relays",
              "  postrider status\n"
              "  postrider status --format json | jq .events.unrouted\n");
  add_format(*status, options.status.json);
  add_database(*status, options.database);
}

void add_doctor(App& app, Options& options) {
  auto* doctor = command(
      app, "doctor", "Diagnose problems with the database and the configuration",
      "  postrider doctor\n"
      "  postrider doctor --as writer --store postgresql://app@localhost/app\n"
      "  postrider doctor --deep --strict --format json\n\n"
      "This command changes nothing. It exits with 1 if it finds an error, and otherwise with 0.");
  auto& chosen = options.doctor;
  doctor
      ->add_option("--as", chosen.as,
                   "Check the privileges that this kind of process needs [default: relay]")
      ->type_name("relay|worker|writer|reader")
      ->check(one_of({"relay", "worker", "writer", "reader"}));
  doctor->add_flag("--deep", chosen.deep,
                   "Also scan whole tables, which may take minutes, and test every route");
  doctor->add_flag("--grants", chosen.grants,
                   "Only check that the database roles have the right privileges");
  doctor->add_flag("--strict", chosen.strict, "Treat warnings as errors");
  add_format(*doctor, chosen.json);
  add_database(*doctor, options.database);
}

void add_config(App& app, Options& options) {
  auto* config =
      command(app, "config", "Check or show the configuration without connecting to the database",
              "  postrider config check\n"
              "  postrider config show --format json\n");
  config->require_subcommand(1);
  auto* check = command(*config, "check", "Validate the configuration and report every problem",
                        "  postrider config check --config /etc/postrider/postrider.toml\n");
  add_to(*check, options.database);
  add_format(*check, options.config.json);
  add_database(*check, options.database);
  auto* show = command(*config, "show", "Show every setting and its origin, with secrets masked",
                       "  postrider config show\n"
                       "  POSTRIDER_RELAY_BATCH=50 postrider config show | grep batch\n");
  add_format(*show, options.config.json);
  add_database(*show, options.database);
}

void add_check(App& app, Options& options) {
  auto* check = command(app, "check", "Check the status against thresholds, for monitoring",
                        "  postrider check\n"
                        "  postrider check --max-unrouted-age 30s --max-failed 10\n\n"
                        "The exit code is 1 if a threshold is exceeded, and otherwise 0.");
  auto& chosen = options.check;
  check
      ->add_option("--max-unrouted-age", chosen.max_unrouted_age,
                   "Maximum age of the oldest unrouted event [default: 5m]")
      ->type_name("DURATION");
  check
      ->add_option("--max-due-age", chosen.max_due_age,
                   "Maximum age of the oldest delivery that is due [default: 15m]")
      ->type_name("DURATION");
  check
      ->add_option("--max-failed", chosen.max_failed, "Maximum number of dead letters [default: 0]")
      ->type_name("N")
      ->check(between(0, most_count));
  check
      ->add_option("--max-overdue", chosen.max_overdue,
                   "Maximum number of deliveries whose result is overdue [default: 0]")
      ->type_name("N")
      ->check(between(0, most_count));
  check
      ->add_option("--max-down-age", chosen.max_down_age,
                   "Maximum time that a route may be down or failing [default: 0s]")
      ->type_name("DURATION");
  check
      ->add_option("--max-stuck-sagas", chosen.max_stuck_sagas,
                   "Maximum number of stuck sagas [default: 0]")
      ->type_name("N")
      ->check(between(0, most_count));
  check->add_flag("--allow-paused", chosen.allow_paused,
                  "Do not fail because a route or schedule is paused");
  add_format(*check, chosen.json);
  add_database(*check, options.database);
}

void add_dead_filter(App& app, DeadOptions& chosen, std::int64_t most, const char* limit) {
  app.add_option("--route", chosen.route, "Filter by route")->type_name("NAME");
  app.add_option("--type", chosen.type, "Filter by event type")->type_name("TYPE");
  app.add_option("--code", chosen.code, "Filter by failure code")->type_name("CODE");
  app.add_option_function<std::string>(
         "--ambiguous", [&chosen](const std::string& word) { chosen.ambiguous = word == "yes"; },
         "Filter by whether the message may have arrived despite the failure")
      ->type_name("yes|no")
      ->check(one_of({"yes", "no"}));
  add_time_window(app, chosen.since, chosen.until, "Failed");
  app.add_option("--limit", chosen.limit, limit)->type_name("N")->check(between(1, most));
}

void add_dead_change(App& dead, const std::string& name, const std::string& purpose,
                     const std::string& examples, Options& options) {
  auto* change = command(dead, name, purpose, examples);
  auto& chosen = options.dead;
  change->add_option("ids", chosen.ids, "Delivery ids, as shown by `dead list`")->type_name("ID");
  add_dead_filter(*change, chosen, most_count,
                  "Maximum number of dead letters, oldest first [default: no limit]");
  change->add_flag("--all", chosen.all,
                   "Select all dead letters; required if no id or filter is given");
  if (name == "retry") {
    change->add_flag("--current-policy", chosen.current_policy,
                     "Use the route's current timeout and retry delays");
  }
  change->add_flag("--dry-run", chosen.dry_run,
                   "Show the first matches and the total, and change nothing");
  change->add_flag("--yes", chosen.yes, "Do not ask for confirmation");
  add_format(*change, chosen.json);
  add_operator(*change, chosen.reason, chosen.operator_name);
  add_database(*change, options.database);
}

void add_dead(App& app, Options& options) {
  auto* dead =
      command(app, "dead", "List, retry and discard dead letters (permanently failed deliveries)",
              "  postrider dead list\n"
              "  postrider dead retry --route orders --reason 'broker is back'\n");
  dead->require_subcommand(1);
  auto* list = command(*dead, "list", "List dead letters",
                       "  postrider dead list --route orders --format json\n");
  add_dead_filter(*list, options.dead, 100'000, "Maximum number of dead letters [default: 1000]");
  list->add_option("--after", options.dead.after,
                   "Continue after this position, which the previous page printed")
      ->type_name("CURSOR");
  list->add_flag("--page", options.dead.page,
                 "With --format json, print an object that includes the next cursor");
  add_format(*list, options.dead.json);
  add_database(*list, options.database);

  auto* show = command(*dead, "show", "Show one dead letter, without its payload",
                       "  postrider dead show 01890a5d-ac96-774b-bcce-b302099a8057\n");
  show->add_option("id", options.dead.ids, "The delivery's id")
      ->type_name("ID")
      ->required()
      ->expected(1);
  add_format(*show, options.dead.json);
  add_database(*show, options.database);

  add_dead_change(*dead, "retry", "Retry dead letters now, with a new set of attempts",
                  "  postrider dead retry 01890a5d-ac96-774b-bcce-b302099a8057\n"
                  "  postrider dead retry --code timeout --dry-run\n"
                  "  postrider dead retry --all --yes --reason 'broker is back'\n",
                  options);
  add_dead_change(*dead, "discard", "Discard dead letters and unblock their aggregates",
                  "  postrider dead discard --type cart.viewed --reason 'no longer needed'\n",
                  options);
}

void add_route(App& app, Options& options) {
  auto* route = command(app, "route", "List, test, pause and resume routes",
                        "  postrider route list\n"
                        "  postrider route pause orders --reason 'broker upgrade'\n"
                        "  postrider route resume orders\n");
  route->require_subcommand(1);
  auto& chosen = options.route;
  auto* list = command(*route, "list", "List routes with their state and health",
                       "  postrider route list --format json\n");
  add_format(*list, chosen.json);
  add_database(*list, options.database);
  for (const auto* name : {"pause", "resume"}) {
    auto* change =
        command(*route, name,
                std::string(name) == "pause" ? "Pause a route; its events wait until it is resumed"
                                             : "Resume a paused or stopped route",
                std::string("  postrider route ") + name + " orders\n");
    change->add_option("name", chosen.name, "The route's name")->type_name("NAME")->required();
    add_operator(*change, chosen.reason, chosen.operator_name);
    add_database(*change, options.database);
  }
}

void add_purge(App& app, Options& options) {
  auto* purge = command(
      app, "purge", "Delete data that is older than its retention period",
      "  postrider purge                             apply all configured retention periods\n"
      "  postrider purge --events --older-than 30d --dry-run\n"
      "  postrider purge --receipts --older-than 90d --reason 'disk is full'\n\n"
      "An event is kept while it has an unfinished delivery or a dead letter.\n"
      "`postrider relay --loop` purges automatically.");
  auto& chosen = options.purge;
  purge->add_flag("--events", chosen.events,
                  "Purge events; their age counts from their last delivery");
  purge->add_flag("--keys", chosen.keys, "Purge idempotency keys");
  purge->add_flag("--receipts", chosen.receipts,
                  "Purge the inbox's receipts of processed messages");
  purge->add_flag("--workers", chosen.workers, "Purge the records of stopped and crashed workers");
  purge
      ->add_option("--older-than", chosen.older_than,
                   "Use this age instead of the configured retention period")
      ->type_name("DURATION");
  purge->add_flag("--dry-run", chosen.dry_run, "Count the rows instead of deleting them");
  add_operator(*purge, chosen.reason, chosen.operator_name);
  add_database(*purge, options.database);
}

void add_simulate(App& app, SimulateOptions& chosen) {
  auto* simulate = command(
      app, "simulate", "Test the relay, workers, inbox and sagas under simulated faults",
      "  postrider simulate --seeds 20000\n"
      "  postrider simulate --seed 42             print the timeline of one seed\n"
      "  postrider simulate --mutant no_fence     inject a bug and see that it is detected\n\n"
      "This command needs no database or configuration. It exits with 70 if a guarantee is "
      "violated.");
  const auto range = between(1, 1'000'000'000'000'000);
  auto* seed =
      simulate->add_option("--seed", chosen.seed, "Run one random seed and print its timeline");
  seed->type_name("N")->check(range);
  for (auto* option :
       {simulate->add_option("--seeds", chosen.seeds,
                             "Number of random seeds to run [default: 2000]"),
        simulate->add_option("--first-seed", chosen.first_seed, "First seed to run [default: 1]")})
    option->type_name("N")->check(range)->excludes(seed);
  const auto mutants = simulation::mutant_names();
  simulate
      ->add_option("--mutant", chosen.mutant,
                   "Inject a known bug, to show that the simulation detects it")
      ->type_name("NAME")
      ->check(one_of({mutants.begin(), mutants.end()}));
  add_format(*simulate, chosen.json);
}

void add_rest(App& app, Options& options) {
  auto* version = command(app, "version", "Show the versions of Postrider and its client libraries",
                          "  postrider version --format json\n");
  add_format(*version, options.version.json);
  auto* completion = command(app, "completion", "Print a shell completion script",
                             "  source <(postrider completion bash)\n");
  completion->require_subcommand(1);
  command(*completion, "bash", "Print the completion script for bash",
          "  source <(postrider completion bash)\n");
  command(*completion, "zsh", "Print the completion script for zsh",
          "  source <(postrider completion zsh)\n");
  command(*completion, "fish", "Print the completion script for fish",
          "  postrider completion fish | source\n");
}

}  // namespace

std::unique_ptr<App> make_app(Options& options) {
  auto app = std::make_unique<App>(
      "Delivers events from a SQL database's outbox, reliably and in order.", "postrider");
  app->require_subcommand(1);
  app->formatter(std::make_shared<PlainFormatter>());  // commands added below inherit it
  app->footer(
      "Getting started:\n"
      "  postrider init --store sqlite:app.db --to file:events.jsonl\n"
      "  postrider migrate\n"
      "  postrider emit --type order.placed --aggregate order/1 --payload '{\"id\":1}'\n"
      "  postrider relay\n\n"
      "Run `postrider COMMAND --help` for a command's options and examples. Flags override\n"
      "environment variables (POSTRIDER_...), which override postrider.toml.");
  add_init(*app, options);
  add_migrate(*app, options);
  add_emit(*app, options);
  add_relay(*app, options);
  add_status(*app, options);
  add_event_commands(*app, options);
  add_check(*app, options);
  add_doctor(*app, options);
  add_verify_command(*app, options);
  add_config(*app, options);
  add_dead(*app, options);
  add_route(*app, options);
  add_route_test_command(*app->get_subcommand("route"), options);
  add_excerpts_command(*app->get_subcommand("events"), options);
  add_replay_commands(*app, options);
  add_target(*app, options);
  add_source_commands(*app, options);
  add_inbox_commands(*app, options);
  add_job_commands(*app, options);
  add_schedule_commands(*app, options);
  add_saga_commands(*app, options);
  add_purge(*app, options);
  add_simulate(*app, options.simulate);
  add_admin_commands(*app, options);
  add_rest(*app, options);
  return app;
}

}  // namespace postrider::cli
