#include "features/verify/commands.hpp"

#include "cli/command.hpp"
#include "testkit/simulation/simulator.hpp"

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

void add_simulate(Command app) {
  auto& chosen = app.flags<SimulateOptions>();
  auto simulate = app.command(
      "simulate", "Test the relay, workers, inbox and sagas under simulated faults",
      "  postrider simulate --seeds 20000\n"
      "  postrider simulate --seed 42             print the timeline of one seed\n"
      "  postrider simulate --mutant no_fence     inject a bug and see that it is detected\n\n"
      "This command needs no database or configuration. It exits with 70 if a guarantee is "
      "violated.");
  simulate.runs(run_simulate);
  const Bounds range{1, 1'000'000'000'000'000};
  auto seed =
      simulate.number("--seed", chosen.seed, range, "Run one random seed and print its timeline");
  for (auto option : {simulate.number("--seeds", chosen.seeds, range,
                                      "Number of random seeds to run [default: 2000]"),
                      simulate.number("--first-seed", chosen.first_seed, range,
                                      "First seed to run [default: 1]")})
    option.excludes(seed);
  const auto mutants = simulation::mutant_names();
  const auto worlds = simulation::world_names();
  auto world = simulate.option("--world", "NAME", chosen.world, "Run the seeds only in this world")
                   .one_of({worlds.begin(), worlds.end()});
  simulate
      .option("--mutant", "NAME", chosen.mutant,
              "Inject a known bug, to show that the simulation detects it")
      .one_of({mutants.begin(), mutants.end()})
      .excludes(world);
  simulate.add_format(chosen.json);
}

void declare_verify_commands(Command program) {
  add_verify_command(program);
  add_simulate(program);
}

}  // namespace

Feature verify_feature() {
  return {.name = "verify", .declare_commands = declare_verify_commands};
}

}  // namespace postrider::cli
