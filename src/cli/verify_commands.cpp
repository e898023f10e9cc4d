#include "cli/command_parts.hpp"

namespace postrider::cli {

void add_verify_command(CLI::App& app, Options& options) {
  auto* verify = command(app, "verify", "Audit the tables against the guarantees",
                         "  postrider verify\n"
                         "  postrider verify --format json --save audit.jsonl\n"
                         "  postrider verify --history audit.jsonl --offline\n\n"
                         "Only reads, and is safe beside running relays and writers.\n"
                         "Exit code 0 without a violation, 1 with one.");
  auto& chosen = options.verify;
  auto* history = verify->add_option("--history", chosen.history, "Also check a recorded history")
                      ->type_name("FILE");
  verify->add_flag("--offline", chosen.offline, "Check only that history")->needs(history);
  verify->add_option("--save", chosen.save, "Write what was checked as a history")
      ->type_name("FILE");
  add_format(*verify, chosen.json);
  add_database(*verify, options.database);
}

}  // namespace postrider::cli
