#include "features/relay/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

void add_relay(Command app) {
  auto relay = app.command("relay", "Deliver events from the outbox to their destinations",
                           "  postrider relay                        run one pass and exit\n"
                           "  postrider relay --drain                run until nothing is due\n"
                           "  postrider relay --loop                 run until SIGTERM or SIGINT\n"
                           "  postrider relay --loop --sleep 5\n"
                           "  postrider relay --store sqlite:app.db --to file:events.jsonl\n");
  relay.runs(run_relay);
  auto& chosen = app.flags<RelayCommandOptions>();
  auto loop = relay.flag("--loop", chosen.loop, "Run as a daemon until SIGTERM or SIGINT");
  auto drain = relay.flag("--drain", chosen.drain, "Run until nothing is due");
  relay
      .number("--max-passes", chosen.max_passes, {1, 1'000'000},
              "Maximum number of passes with --drain [default: no limit]")
      .needs(drain);
  relay.number("--sleep", chosen.sleep, {1, 3600},
               "Poll every N seconds while idle, 1 to 3600; overrides relay.sleep");
  relay
      .option("--listen", "ADDRESS:PORT", chosen.listen,
              "Address of the dashboard, API and metrics, or off [default: auto, which is "
              "127.0.0.1:7678 if that is free]")
      .needs(loop);
  relay.option("--log-level", "debug|info|warning|error", chosen.log_level,
               "Minimum log level [default: info with --loop, otherwise warning]");
  relay.option("--log-format", "auto|json|text", chosen.log_format,
               "Log format; auto is text on a terminal and JSON elsewhere [default: auto]");
  relay.add_to();
  relay.add_format(chosen.json);
  relay.add_database();
  loop.excludes(drain);
  relay.refuses([&chosen] {
    return chosen.sleep && !chosen.loop && !chosen.drain
               ? "--sleep requires --loop or --drain, because a single pass does not poll"
               : "";
  });
}

}  // namespace

Feature relay_feature() {
  return {.name = "relay", .declare_commands = add_relay};
}

}  // namespace postrider::cli
