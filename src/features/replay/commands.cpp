#include "features/replay/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_replay_start(Command app, ReplayOptions& chosen) {
  app.option("--route", "NAME", chosen.route, "Route or subscriber that gets the events");
  app.option("--since", "WHEN", chosen.since, "Written at or after this time, or this long ago");
  app.option("--until", "WHEN", chosen.until, "Written at or before this time, or this long ago");
  app.add_type_filter(chosen.type);
  app.option("--aggregate", "TYPE/ID", chosen.aggregate, "Filter by aggregate");
  app.flag("--archive", chosen.archive, "Also read purged events from the archive file");
  app.flag("--include-discarded", chosen.include_discarded,
           "Also send events that were discarded on this route");
  app.flag("--include-empty", chosen.include_empty,
           "Also send erased events, which have no payload and no headers");
  app.flag("--include-purged", chosen.include_purged,
           "Also make jobs for events whose jobs have been deleted, and may have run");
  app.number("--rate", chosen.rate, {1, 1'000'000},
             "Maximum number of events per second to a destination [default: 1000]");
  app.flag("--dry-run", chosen.dry_run, "Only count the events");
  app.flag("--yes", chosen.yes, "Do not ask for confirmation");
}

void add_rebuild_command(Command app) {
  auto& chosen = app.flags<RebuildOptions>();
  auto rebuild = app.command(
      "rebuild", "Give a subscriber its retained events once more, in order",
      "  postrider route pause revenue\n"
      "  postrider rebuild revenue --yes\n"
      "  # Now empty the read model.\n"
      "  postrider route resume revenue\n\n"
      "New jobs replace those of these events, so each takes effect once more, also with `inbox`.\n"
      "The command ends when no former job is left. The rebuild goes on if you interrupt it.");
  rebuild.runs(run_rebuild);
  rebuild.option("subscriber", "SUBSCRIBER", chosen.name, "Subscriber or job route").required();
  rebuild.option("--since", "WHEN", chosen.since,
                 "Begin with the first event written at or after this time, or this long ago");
  rebuild.flag("--live", chosen.live, "Do not require a pause; the new jobs run at once");
  rebuild.flag("--dry-run", chosen.dry_run, "Only count the events");
  rebuild.flag("--yes", chosen.yes, "Do not ask for confirmation");
  rebuild.add_operator(chosen.reason, chosen.operator_name);
  rebuild.add_format(chosen.json);
  rebuild.add_database();
}

void add_replay_commands(Command app) {
  auto& chosen = app.flags<ReplayOptions>();
  auto start = app.command(
      "replay", "Send retained events to a route again, or give a subscriber what it missed",
      "  postrider replay --route search --since 1h --dry-run\n"
      "  postrider replay --route search --aggregate order/4711 --yes --wait\n"
      "  postrider replay list\n\n"
      "A relay that runs with --loop sends the events. A subscriber or a job route gets a\n"
      "job only for each event that has none, and only if that keeps its order.");
  start.runs(run_replay)
      .post("/api/v1/replays/start", Role::operate,
            {"route", "since", "until", "type", "aggregate", "archive", "include_discarded",
             "include_empty", "include_purged", "out_of_order", "skip_failed", "rate", "dry_run",
             "yes", "reason"});
  add_replay_start(start, chosen);

  auto list = start.command("list", "List replays with their progress, newest first",
                            "  postrider replay list --route search\n");
  list.runs(run_replay_list)
      .get("/api/v1/replays", Role::view, {"route", "limit", "after", "page"});
  list.option("--route", "NAME", chosen.route, "Filter by route");
  list.number("--limit", chosen.limit, {1, 10'000},
              "Maximum number of replays, up to 10000 [default: 100]");
  add_paging(list, chosen.paging);
  auto show = start.command("show", "Show a replay's progress, or why it is waiting",
                            "  postrider replay show 3 --wait\n");
  show.runs(run_replay_show).get("/api/v1/replays/{id}", Role::view);
  auto cancel = start.command("cancel", "Stop a replay",
                              "  postrider replay cancel 3 --reason 'wrong time range'\n");
  cancel.runs(run_replay_cancel).post("/api/v1/replays/{id}/cancel", Role::operate, {"reason"});
  auto resume = start.command("resume", "Continue a failed or cancelled replay",
                              "  postrider replay resume 3 --skip-failed\n");
  resume.runs(run_replay_resume)
      .post("/api/v1/replays/{id}/resume", Role::operate,
            {"skip_failed", "out_of_order", "reason"});

  for (auto each : {show, cancel, resume}) {
    each.option("id", "ID", chosen.id, "The replay's number").between({1, INT64_MAX}).required();
  }
  for (auto each : {start, resume}) {
    each.flag("--skip-failed", chosen.skip_failed, "Skip events that cannot be delivered");
    each.flag("--out-of-order", chosen.out_of_order,
              "Let an ordered subscriber or job route get events after newer ones");
  }
  for (auto each : {start, show, resume})
    each.flag("--wait", chosen.wait,
              "Show progress until the replay ends; exit with 1 unless every event was sent");
  for (auto each : {start, cancel, resume})
    each.add_operator(chosen.reason, chosen.operator_name);
  for (auto each : {start, list, show, cancel, resume}) {
    each.add_format(chosen.json);
    each.add_database();
  }
  add_rebuild_command(app);
}

}  // namespace

Feature replay_feature() {
  return {.name = "replay",
          .declare_commands = add_replay_commands,
          .read_backlogs = read_replay_backlogs};
}

}  // namespace postrider::cli
