// The commands `source` and `insert-mode`, with their options.

#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {

void add_source_commands(CLI::App& app, Options& options) {
  auto* source = command(app, "source", "Prepare PostgreSQL for WAL mode or for wake-ups",
                         "  postrider source create wal\n");
  source->require_subcommand(1);
  auto* create = command(*source, "create", "Create a source, or replace one that is lost",
                         "  postrider source create wal       publication and replication slot\n"
                         "  postrider source create notify    trigger on outbox_events\n");
  auto* drop = command(*source, "drop", "Remove a source that relays no longer use",
                       "  postrider source drop wal\n");
  for (auto* verb : {create, drop}) {
    verb->add_option("name", options.source.name, "Which source")
        ->type_name("wal|notify")
        ->check(one_of({"wal", "notify"}))
        ->required();
    add_operator(*verb, options.source.reason, options.source.operator_name);
    add_database(*verb, options.database);
  }

  auto* mode = command(app, "insert-mode", "Show or switch how PostgreSQL numbers new events",
                       "  postrider insert-mode           show the mode\n"
                       "  postrider insert-mode direct    no trigger; order rests on your locks\n");
  mode->add_option("mode", options.source.name, "The new mode")
      ->type_name("trigger|direct")
      ->check(one_of({"trigger", "direct"}));
  add_operator(*mode, options.source.reason, options.source.operator_name);
  add_database(*mode, options.database);
}

}  // namespace postrider::cli
