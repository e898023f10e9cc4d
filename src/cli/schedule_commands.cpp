// The commands of schedules with their options.

#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {

void add_schedule_commands(CLI::App& app, Options& options) {
  auto* schedule = command(app, "schedule", "List, run, pause and resume cron schedules",
                           "  postrider schedule list\n"
                           "  postrider schedule run nightly-report --reason 'after the repair'\n"
                           "  postrider schedule pause nightly-report --reason 'stocktaking'\n"
                           "  postrider schedule resume nightly-report\n");
  schedule->require_subcommand(1);
  auto& chosen = options.schedule;
  auto* list = command(*schedule, "list", "List schedules with their next and last run",
                       "  postrider schedule list --format json\n");
  add_format(*list, chosen.json);
  add_database(*list, options.database);
  const auto change = [&](const std::string& name, const std::string& purpose,
                          const std::string& examples) {
    auto* made = command(*schedule, name, purpose, examples);
    made->add_option("name", chosen.name, "The schedule's name")->type_name("SCHEDULE")->required();
    add_operator(*made, chosen.reason, chosen.operator_name);
    add_database(*made, options.database);
    return made;
  };
  auto* run = change("run", "Write the schedule's event now as an extra run, even if it is paused",
                     "  postrider schedule run nightly-report --reason 'after the repair'\n");
  add_format(*run, chosen.json);
  change("pause", "Pause a schedule; its runs are skipped until it is resumed",
         "  postrider schedule pause nightly-report --reason 'stocktaking'\n");
  change("resume", "Resume a paused schedule, starting with its next run",
         "  postrider schedule resume nightly-report\n");
  change("forget", "Delete the state of a schedule that is no longer configured",
         "  postrider schedule forget old-report\n");
}

}  // namespace postrider::cli
