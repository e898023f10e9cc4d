#include "cli/command_parts.hpp"

namespace postrider::cli {

void add_verify_command(CLI::App& app, Options& options) {
  auto* verify =
      command(app, "verify", "Verify that the stored data satisfies the delivery guarantees",
              "  postrider verify\n"
              "  postrider verify --format json --save audit.jsonl\n"
              "  postrider verify --history audit.jsonl --offline\n\n"
              "This command only reads, and is safe to run while relays and writers are active.\n"
              "It exits with 1 if it finds a violation, and otherwise with 0.");
  auto& chosen = options.verify;
  auto* history =
      verify
          ->add_option("--history", chosen.history, "Also check the recorded history in this file")
          ->type_name("FILE");
  verify
      ->add_flag("--offline", chosen.offline,
                 "Check only the history file, without connecting to the database")
      ->needs(history);
  verify
      ->add_option("--save", chosen.save,
                   "Save the checked records to this file, for later use with --history")
      ->type_name("FILE");
  add_format(*verify, chosen.json);
  add_database(*verify, options.database);
}

}  // namespace postrider::cli
