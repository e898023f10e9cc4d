// The commands that begin with `replay`, with their options.

#include <limits>

#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

void add_replay_start(CLI::App& app, ReplayOptions& chosen) {
  app.add_option("--route", chosen.route, "Route to send the events to")->type_name("NAME");
  app.add_option("--since", chosen.since, "Written at or after this time, or this long ago")
      ->type_name("WHEN");
  app.add_option("--until", chosen.until, "Written at or before this time, or this long ago")
      ->type_name("WHEN");
  app.add_option("--type", chosen.type, "Filter by event type, or by a pattern such as order.*")
      ->type_name("TYPE");
  app.add_option("--aggregate", chosen.aggregate, "Filter by aggregate")->type_name("TYPE/ID");
  app.add_flag("--archive", chosen.archive, "Also read purged events from the archive file");
  app.add_flag("--include-discarded", chosen.include_discarded,
               "Also send events that were discarded on this route");
  app.add_flag("--include-empty", chosen.include_empty,
               "Also send events without payload and headers, such as erased ones");
  app.add_option("--rate", chosen.rate, "Maximum number of events per second [default: 1000]")
      ->type_name("N")
      ->check(between(1, 1'000'000));
  app.add_flag("--dry-run", chosen.dry_run, "Only count the events");
  app.add_flag("--yes", chosen.yes, "Do not ask for confirmation");
}

}  // namespace

void add_replay_commands(CLI::App& app, Options& options) {
  auto& chosen = options.replay;
  auto* start = command(app, "replay", "Send retained events to one route again",
                        "  postrider replay --route search --since 1h --dry-run\n"
                        "  postrider replay --route search --aggregate order/4711 --yes --wait\n"
                        "  postrider replay list\n\n"
                        "A relay that runs with --loop sends the events.");
  start->require_subcommand(0, 1);
  add_replay_start(*start, chosen);

  auto* list = command(*start, "list", "List replays with their progress, newest first",
                       "  postrider replay list --route search\n");
  list->add_option("--route", chosen.route, "Filter by route")->type_name("NAME");
  list->add_option("--limit", chosen.limit, "Maximum number of replays, up to 10000 [default: 100]")
      ->type_name("N")
      ->check(between(1, 10'000));
  auto* show = command(*start, "show", "Show a replay's progress, or why it is waiting",
                       "  postrider replay show 3 --wait\n");
  auto* cancel = command(*start, "cancel", "Stop a replay",
                         "  postrider replay cancel 3 --reason 'wrong time range'\n");
  auto* resume = command(*start, "resume", "Continue a failed or cancelled replay",
                         "  postrider replay resume 3 --skip-failed\n");

  for (auto* each : {show, cancel, resume}) {
    each->add_option("id", chosen.id, "The replay's number")
        ->type_name("ID")
        ->required()
        ->check(between(1, std::numeric_limits<std::int64_t>::max()));
  }
  for (auto* each : {start, resume})
    each->add_flag("--skip-failed", chosen.skip_failed, "Skip events that cannot be delivered");
  for (auto* each : {start, show, resume})
    each->add_flag("--wait", chosen.wait,
                   "Show progress until the replay ends; exit with 1 unless every event was sent");
  for (auto* each : {start, cancel, resume})
    add_operator(*each, chosen.reason, chosen.operator_name);
  for (auto* each : {start, list, show, cancel, resume}) {
    add_format(*each, chosen.json);
    add_database(*each, options.database);
  }
}

}  // namespace postrider::cli
