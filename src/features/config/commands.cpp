#include "features/config/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_init(Command app) {
  auto& chosen = app.flags<InitOptions>();
  auto init =
      app.command("init", "Create a postrider.toml with comments and one route",
                  "  postrider init --store sqlite:app.db --to file:events.jsonl\n"
                  "  postrider init --store 'postgresql://app@localhost/app' --to stdout:\n");
  init.runs(run_init);
  init.option("--store", "URL", chosen.store, "Database URL [default: sqlite:app.db]");
  init.option("--to", "URL", chosen.to,
              "Destination URL for all events [default: file:events.jsonl]");
  init.option("--config", "FILE", app.database().config,
              "File to create [default: postrider.toml]");
  init.flag("--force", chosen.force, "Overwrite the file if it exists");
  init.add_format(chosen.json);
}

void add_config(Command app) {
  auto& chosen = app.flags<ConfigOptions>();
  auto config =
      app.command("config", "Check or show the configuration, even while the database is down",
                  "  postrider config check\n"
                  "  postrider config show --format json\n");
  auto check = config.command("check", "Validate the configuration and report every problem",
                              "  postrider config check --config /etc/postrider/postrider.toml\n");
  check.runs(run_config_check);
  check.add_to();
  check.add_format(chosen.json);
  check.add_database();
  auto show = config.command("show", "Show every setting and its origin, with secrets masked",
                             "  postrider config show\n"
                             "  POSTRIDER_RELAY_BATCH=50 postrider config show | grep batch\n");
  show.runs(run_config_show).get("/api/v1/config", Role::administer);
  show.add_format(chosen.json);
  show.add_database();
}

void declare_config_commands(Command program) {
  add_init(program);
  add_config(program);
}

}  // namespace

Feature config_feature() {
  return {.name = "config", .declare_commands = declare_config_commands};
}

}  // namespace postrider::cli
