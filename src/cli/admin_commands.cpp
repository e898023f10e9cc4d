// The commands for watching and for the admin server, with their options.

#include <limits>

#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

constexpr auto unbounded = std::numeric_limits<std::int64_t>::max();

void add_serve(CLI::App& app, Options& options) {
  auto* serve = command(app, "serve", "Serve dashboard, admin API and metrics without relaying",
                        "  postrider serve\n"
                        "  postrider serve --listen 127.0.0.1:8080\n");
  serve->add_option("--listen", options.serve.listen, "Where to listen [127.0.0.1:7678]")
      ->type_name("ADDRESS:PORT");
  add_database(*serve, options.database);
}

void add_token(CLI::App& app, TokenOptions& chosen) {
  auto* token = command(app, "token", "Make a token for the dashboard and the admin API",
                        "  postrider token ann --role operator --expires-in 90d\n"
                        "  postrider token prometheus --format json\n");
  token->add_option("name", chosen.name, "Who uses it, for the audit")
      ->type_name("NAME")
      ->required();
  token->add_option("--role", chosen.role, "What it allows [viewer]")
      ->type_name("viewer|operator|admin|participant")
      ->check(one_of({"viewer", "operator", "admin", "participant"}));
  token->add_option("--expires-in", chosen.expires_in, "How long it is valid [for ever]")
      ->type_name("DURATION");
  add_format(*token, chosen.json);
}

void add_audit(CLI::App& app, Options& options) {
  auto* audit = command(app, "audit", "List who changed what and why, newest first",
                        "  postrider audit --limit 20\n");
  add_time_window(*audit, options.audit.since, options.audit.until, "Recorded");
  audit->add_option("--after", options.audit.after, "The next page: only older than this record")
      ->type_name("ID")
      ->check(between(1, unbounded));
  audit->add_option("--limit", options.audit.limit, "Most of them, up to 10000 [100]")
      ->type_name("N")
      ->check(between(1, 10'000));
  auto* seal = audit->add_flag("--seal", options.audit.seal,
                               "Print a hash of all records, to be kept elsewhere");
  audit->add_option("--verify", options.audit.verify, "Exit with 1 if sealed records have changed")
      ->type_name("SEAL")
      ->excludes(seal);
  add_format(*audit, options.audit.json);
  add_database(*audit, options.database);
}

void add_erase(CLI::App& app, Options& options) {
  auto* erase = command(app, "erase", "Remove payloads and headers of finished events",
                        "  postrider erase --aggregate customer/42\n"
                        "  postrider erase --older-than 30d --discard-dead --yes\n\n"
                        "Only counts without --yes. Exit code 75 when events are not finished.");
  auto& chosen = options.erase;
  erase->add_option("--aggregate", chosen.aggregate, "Only of this aggregate")
      ->type_name("TYPE/ID");
  erase->add_option("--older-than", chosen.older_than, "Only those written so long ago")
      ->type_name("DURATION");
  erase->add_flag("--discard-dead", chosen.discard_dead, "Discard their dead letters first");
  erase->add_flag("--yes", chosen.yes, "Do it; it cannot be undone");
  add_operator(*erase, chosen.reason, chosen.operator_name);
  add_database(*erase, options.database);
}

void add_top(CLI::App& app, Options& options) {
  auto* top = command(app, "top", "Watch lag, throughput and the status until Ctrl-C",
                      "  postrider top\n"
                      "  POSTRIDER_METRICS_SAMPLE_INTERVAL=1s postrider top --iterations 10\n");
  top->add_option("--iterations", options.top.iterations, "End after so many screens")
      ->type_name("N")
      ->check(between(1, unbounded));
  add_database(*top, options.database);
}

}  // namespace

void add_admin_commands(CLI::App& app, Options& options) {
  add_erase(app, options);
  add_audit(app, options);
  add_top(app, options);
  add_serve(app, options);
  add_token(app, options.token);
}

}  // namespace postrider::cli
