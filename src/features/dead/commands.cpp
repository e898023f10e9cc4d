#include "features/dead/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_dead_filter(Command app, DeadOptions& chosen, std::int64_t most, const char* limit) {
  app.option("--route", "NAME", chosen.route, "Filter by route");
  app.add_type_filter(chosen.type);
  app.option("--code", "CODE", chosen.code, "Filter by failure code");
  app.yes_or_no("--ambiguous", chosen.ambiguous,
                "Filter by whether the message may have arrived despite the failure");
  app.add_time_window(chosen.since, chosen.until, "Failed");
  app.number("--limit", chosen.limit, {1, most}, limit);
}

Command add_dead_change(Command dead, const std::string& name, const std::string& purpose,
                        const std::string& examples) {
  auto change = dead.command(name, purpose, examples);
  auto& chosen = dead.flags<DeadOptions>();
  change.option("ids", "ID", chosen.ids, "Delivery ids, as shown by `dead list`");
  add_dead_filter(change, chosen, most_count,
                  "Maximum number of dead letters, oldest first [default: no limit]");
  change.flag("--all", chosen.all, "Select all dead letters; required if no id or filter is given");
  if (name == "retry") {
    change.flag("--current-policy", chosen.current_policy,
                "Use the route's current timeout and retry delays");
  }
  change.flag("--dry-run", chosen.dry_run,
              "Show the first matches and the total, and change nothing");
  add_batch_options(change, chosen.batches);
  change.flag("--yes", chosen.yes, "Do not ask for confirmation");
  change.add_format(chosen.json);
  change.add_operator(chosen.reason, chosen.operator_name);
  change.add_database();
  return change;
}

void add_dead(Command app) {
  auto& chosen = app.flags<DeadOptions>();
  auto dead =
      app.command("dead", "List, retry and discard dead letters (permanently failed deliveries)",
                  "  postrider dead list\n"
                  "  postrider dead retry --route orders --reason 'broker is back'\n");
  auto list = dead.command("list", "List dead letters",
                           "  postrider dead list --route orders --format json\n");
  list.runs(run_dead_list)
      .get("/api/v1/dead", Role::view,
           {"route", "type", "code", "ambiguous", "limit", "since", "until", "after", "page"});
  add_dead_filter(list, chosen, 100'000, "Maximum number of dead letters [default: 1000]");
  list.option("--after", "CURSOR", chosen.after,
              "Continue after this position, which the previous page printed");
  list.flag("--page", chosen.page,
            "With --format json, print an object that includes the next cursor");
  list.add_format(chosen.json);
  list.add_database();

  auto show = dead.command("show", "Show one dead letter, without its payload",
                           "  postrider dead show 01890a5d-ac96-774b-bcce-b302099a8057\n");
  show.runs(run_dead_show).get("/api/v1/dead/{id}", Role::view);
  show.option("id", "ID", chosen.ids, "The delivery's id").required().single();
  show.add_format(chosen.json);
  show.add_database();

  add_dead_change(dead, "retry", "Retry dead letters now, with a new set of attempts",
                  "  postrider dead retry 01890a5d-ac96-774b-bcce-b302099a8057\n"
                  "  postrider dead retry --code timeout --dry-run\n"
                  "  postrider dead retry --all --yes --reason 'broker is back'\n")
      .runs(run_dead_retry)
      .post("/api/v1/dead/retry", Role::operate,
            {"ids", "route", "type", "code", "ambiguous", "limit", "all", "dry_run", "yes",
             "reason", "current_policy", "since", "until", "list_batches", "batch"});
  add_dead_change(dead, "discard", "Discard dead letters and unblock their aggregates",
                  "  postrider dead discard --type cart.viewed --reason 'no longer needed'\n")
      .runs(run_dead_discard)
      .post("/api/v1/dead/discard", Role::operate,
            {"ids", "route", "type", "code", "ambiguous", "limit", "all", "dry_run", "yes",
             "reason", "since", "until", "list_batches", "batch"});
}

}  // namespace

Feature dead_feature() {
  return {.name = "dead", .declare_commands = add_dead};
}

}  // namespace postrider::cli
