#include "features/verify/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_verify_command(Command app) {
  auto verify = app.command(
      "verify", "Verify that the stored data satisfies the delivery guarantees",
      "  postrider verify\n"
      "  postrider verify --format json --save audit.jsonl\n"
      "  postrider verify --history audit.jsonl --offline\n"
      "  postrider verify --accept-loss --reason 'restored without the jobs'\n\n"
      "This command is safe to run while relays and writers are active. It only reads, unless\n"
      "you pass --requeue or --accept-loss.\n"
      "It exits with 1 if it finds a violation, and otherwise with 0.");
  verify.runs(run_verify).get("/api/v1/verify", Role::administer);
  auto& chosen = app.flags<VerifyOptions>();
  auto history = verify.option("--history", "FILE", chosen.history,
                               "Also check the recorded history in this file");
  verify
      .flag("--offline", chosen.offline,
            "Check only the history file, without connecting to the database")
      .needs(history);
  auto save = verify.option("--save", "FILE", chosen.save,
                            "Save the checked records to this file, for later use with --history");
  auto requeue = verify.option("--requeue", "QUEUE", chosen.requeue,
                               "Enqueue the lost jobs whose events remain in this queue");
  auto accept = verify.flag("--accept-loss", chosen.accept_loss,
                            "Record that the missing work is known, and stop reporting it");
  accept.excludes(requeue);
  for (auto repair : {requeue, accept}) {
    repair.excludes(history);
    repair.excludes(save);
  }
  verify.add_operator(chosen.reason, chosen.operator_name);
  verify.add_format(chosen.json);
  verify.add_database();
}

}  // namespace

Feature verify_feature() {
  return {.name = "verify", .declare_commands = add_verify_command};
}

}  // namespace postrider::cli
