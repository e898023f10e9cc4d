// The commands for watching and for the admin server, with their options.

#include <limits>

#include <CLI/CLI.hpp>

#include "cli/command_parts.hpp"

namespace postrider::cli {
namespace {

constexpr auto unbounded = std::numeric_limits<std::int64_t>::max();

void add_serve(CLI::App& app, Options& options) {
  auto* serve =
      command(app, "serve", "Serve the dashboard, admin API and metrics without running a relay",
              "  postrider serve\n"
              "  postrider serve --listen 127.0.0.1:8080\n");
  serve
      ->add_option("--listen", options.serve.listen,
                   "Address to listen on [default: 127.0.0.1:7678]")
      ->type_name("ADDRESS:PORT");
  add_database(*serve, options.database);
}

void add_token(CLI::App& app, TokenOptions& chosen) {
  auto* token = command(app, "token", "Create an access token for the dashboard and the admin API",
                        "  postrider token ann --role operator --expires-in 90d\n"
                        "  postrider token prometheus --format json\n");
  token->add_option("name", chosen.name, "Name of the token's user, which the audit log records")
      ->type_name("NAME")
      ->required();
  token
      ->add_option("--role", chosen.role,
                   "Role that determines what the token allows [default: viewer]")
      ->type_name("viewer|operator|admin|participant")
      ->check(one_of({"viewer", "operator", "admin", "participant"}));
  token
      ->add_option("--expires-in", chosen.expires_in,
                   "How long the token is valid [default: it never expires]")
      ->type_name("DURATION");
  add_format(*token, chosen.json);
}

void add_audit(CLI::App& app, Options& options) {
  auto* audit =
      command(app, "audit", "List the audit log of changes made by operators, newest first",
              "  postrider audit --limit 20\n");
  add_time_window(*audit, options.audit.since, options.audit.until, "Recorded");
  audit
      ->add_option("--after", options.audit.after,
                   "Continue after this position, which the previous page printed")
      ->type_name("ID")
      ->check(between(1, unbounded));
  audit
      ->add_option("--limit", options.audit.limit,
                   "Maximum number of records, up to 10000 [default: 100]")
      ->type_name("N")
      ->check(between(1, 10'000));
  auto* seal = audit->add_flag("--seal", options.audit.seal,
                               "Print a hash of all records, to store elsewhere for --verify");
  audit
      ->add_option("--verify", options.audit.verify,
                   "Exit with 1 if the records covered by this seal have changed")
      ->type_name("SEAL")
      ->excludes(seal);
  add_format(*audit, options.audit.json);
  add_database(*audit, options.database);
}

void add_erase(CLI::App& app, Options& options) {
  auto* erase = command(
      app, "erase", "Erase the payloads and headers of finished events",
      "  postrider erase --aggregate customer/42\n"
      "  postrider erase --older-than 30d --discard-dead --yes\n\n"
      "Without --yes, the events are only counted. The exit code is 75 if some of the selected\n"
      "events are not finished yet.");
  auto& chosen = options.erase;
  erase->add_option("--aggregate", chosen.aggregate, "Select the events of this aggregate")
      ->type_name("TYPE/ID");
  erase->add_option("--older-than", chosen.older_than, "Select the events that are older than this")
      ->type_name("DURATION");
  erase->add_flag("--discard-dead", chosen.discard_dead,
                  "Discard the dead letters of these events first");
  erase->add_flag("--yes", chosen.yes, "Erase the data; this cannot be undone");
  add_operator(*erase, chosen.reason, chosen.operator_name);
  add_database(*erase, options.database);
}

void add_top(CLI::App& app, Options& options) {
  auto* top = command(app, "top", "Show lag, throughput and status live, until you press Ctrl-C",
                      "  postrider top\n"
                      "  POSTRIDER_METRICS_SAMPLE_INTERVAL=1s postrider top --iterations 10\n");
  top->add_option("--iterations", options.top.iterations, "Exit after this many updates")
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
