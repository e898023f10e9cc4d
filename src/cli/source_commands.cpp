// The commands `source` and `insert-mode`, with their options.

#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {

void add_source_commands(CLI::App& app, Options& options) {
  auto* source = command(app, "source", "Set up PostgreSQL for WAL mode or LISTEN/NOTIFY",
                         "  postrider source create wal\n");
  source->require_subcommand(1);
  auto* create =
      command(*source, "create", "Create an event source's database objects, or replace lost ones",
              "  postrider source create wal       create a publication and a replication slot\n"
              "  postrider source create notify    create a trigger on outbox_events\n");
  auto* drop = command(*source, "drop",
                       "Drop the database objects of an event source that is no longer used",
                       "  postrider source drop wal\n");
  for (auto* verb : {create, drop}) {
    verb->add_option("name", options.source.name, "The event source")
        ->type_name("wal|notify")
        ->check(one_of({"wal", "notify"}))
        ->required();
    add_operator(*verb, options.source.reason, options.source.operator_name);
    add_database(*verb, options.database);
  }

  auto* mode = command(app, "insert-mode",
                       "Show or change how PostgreSQL assigns sequence numbers to events",
                       "  postrider insert-mode           show the current mode\n"
                       "  postrider insert-mode direct    use no trigger; ordering then depends on "
                       "your own locks\n");
  mode->add_option("mode", options.source.name, "The mode to switch to")
      ->type_name("trigger|direct")
      ->check(one_of({"trigger", "direct"}));
  add_operator(*mode, options.source.reason, options.source.operator_name);
  add_database(*mode, options.database);
}

}  // namespace postrider::cli
