#include "features/access/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_audit(Command app) {
  auto& chosen = app.flags<AuditOptions>();
  auto audit = app.command("audit", "List the audit log of changes made by operators, newest first",
                           "  postrider audit --limit 20\n");
  audit.runs(run_audit).get("/api/v1/audit", Role::view, {"since", "until", "after", "limit"});
  audit.add_time_window(chosen.since, chosen.until, "Recorded");
  audit
      .option("--after", "ID", chosen.after,
              "Continue after this position, which the previous page printed")
      .between({1, INT64_MAX});
  audit.number("--limit", chosen.limit, {1, 10'000},
               "Maximum number of records, up to 10000 [default: 100]");
  auto seal = audit.flag("--seal", chosen.seal,
                         "Print a hash of all records, to store elsewhere for --verify");
  audit
      .option("--verify", "SEAL", chosen.verify,
              "Exit with 1 if the records covered by this seal have changed")
      .excludes(seal);
  audit.add_format(chosen.json);
  audit.add_database();
}

void add_token(Command app) {
  auto& chosen = app.flags<TokenOptions>();
  auto token = app.command("token", "Create an access token for the dashboard and the admin API",
                           "  postrider token ann --role operator --expires-in 90d\n"
                           "  postrider token prometheus --format json\n");
  token.runs(run_token);
  token.option("name", "NAME", chosen.name, "Name of the token's user, which the audit log records")
      .required();
  token.choice("--role", "viewer|operator|admin|participant", chosen.role,
               "Role that determines what the token allows [default: viewer]");
  token.option("--expires-in", "DURATION", chosen.expires_in,
               "How long the token is valid [default: it never expires]");
  token.add_format(chosen.json);
}

void declare_access_commands(Command program) {
  add_audit(program);
  add_token(program);
}

}  // namespace

Feature access_feature() {
  return {.name = "access", .declare_commands = declare_access_commands};
}

}  // namespace postrider::cli
