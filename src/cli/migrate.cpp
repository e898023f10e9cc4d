#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/commands.hpp"
#include "cli/session.hpp"
#include "cli/table.hpp"
#include "maintenance/grants.hpp"

namespace postrider::cli {
namespace {

// A migration rewrites tables: it may take longer than any call of a relay.
constexpr auto migration_patience = std::chrono::minutes(10);

using Steps = std::vector<MigrationStep>;

std::string named(const Steps& steps, int number) {
  const auto step = std::find_if(steps.begin(), steps.end(),
                                 [&](const auto& each) { return each.number == number; });
  return fmt::format("{:03} {}", number, step == steps.end() ? "" : step->name);
}

void print_sql(const Steps& steps, Console& console) {
  for (const auto& step : steps) {
    console.print(fmt::format("-- {:03} {}\n{}\n", step.number, step.name, step.up));
  }
}

void print_status(const Steps& steps, Console& console) {
  Table table({{"step", true}, {"name"}, {"applied"}});
  for (const auto& step : steps) {
    table.add({{fmt::format("{:03}", step.number)},
               {step.name},
               {step.applied ? "yes" : "no", step.applied ? Style::green : Style::yellow}});
  }
  console.print(table.text(console));
}

ExitCode migrate_down(const MigrateOptions& options, Migrator& migrator, const Steps& steps,
                      Console& console) {
  const auto undone =
      migrator.down(*options.down_to, options.even_with_rows, Deadline::after(migration_patience));
  if (!undone) return console.fail("migrate", undone.error());
  for (const int number : *undone)
    console.print("took back " + named(steps, number) + "\n");
  if (undone->empty()) console.print("Nothing to take back.\n");
  return ExitCode::ok;
}

ExitCode migrate_up(Migrator& migrator, const Steps& steps, Console& console) {
  const auto applied = migrator.up(std::nullopt, Deadline::after(migration_patience));
  if (!applied) return console.fail("migrate", applied.error());
  for (const int number : *applied)
    console.print("applied " + named(steps, number) + "\n");
  console.print(applied->empty()
                    ? "The tables are up to date.\n"
                    : "The tables are ready. Next: write events, then postrider relay\n");
  return ExitCode::ok;
}

ExitCode grant_roles(const Session& session, bool print, Console& console) {
  const auto& settings = session.settings();
  auto database = session.backend().saga_store();
  const auto plan = maintenance::plan_grants(*database, settings.names,
                                             settings.security.role_prefix, session.deadline());
  if (!plan) return console.fail("migrate", plan.error());
  if (print) {
    console.print(fmt::format("{};\n", fmt::join(plan->statements, ";\n")));
    return ExitCode::ok;
  }
  const auto done = apply_grants(std::move(database), *plan, session.deadline());
  if (!done) return console.fail("migrate", done.error());
  console.print(fmt::format("The roles are ready. Grant them to your logins:\n  {}\n",
                            fmt::join(plan->roles, "\n  ")));
  return ExitCode::ok;
}

// The table is checked first, so that nothing is created for one that cannot be adopted.
ExitCode adopt(const MigrateOptions& options, const registry::Backend& backend, Migrator& migrator,
               const Steps& steps, Console& console) {
  if (!backend.adopt) {
    console.complain("migrate",
                     "--adopt needs PostgreSQL. On this store, insert into outbox_events.");
    return ExitCode::usage;
  }
  Adoption adoption{.table = *options.adopt, .with_rows = options.with_rows, .dry_run = true};
  const auto plan = backend.adopt(adoption, Deadline::after(migration_patience));
  if (!plan) return console.fail("migrate", plan.error());
  if (options.print) {
    console.print(fmt::format("-- After the migrations.\nBEGIN;\n{}COMMIT;\n", plan->sql));
    return ExitCode::ok;
  }
  if (const auto code = migrate_up(migrator, steps, console); code != ExitCode::ok) return code;
  adoption.dry_run = false;
  const auto done = backend.adopt(adoption, Deadline::after(migration_patience));
  if (!done) return console.fail("migrate", done.error());
  const auto* adopted = options.with_rows ? "is adopted, with the rows that it had."
                                          : "is adopted: new rows become events, old ones do not.";
  console.print(
      fmt::format("{} {}\n", harmless(done->table),
                  done->was_adopted ? "was adopted already; no row was copied." : adopted));
  return ExitCode::ok;
}

}  // namespace

ExitCode run_migrate(const Options& options, Console& console) {
  Session session(options.database);
  if (const auto failed = session.open(Needs::store, console)) return *failed;
  const auto migrator = session.backend().migrator();
  const auto steps = migrator->steps(session.deadline());
  if (!steps) return console.fail("migrate", steps.error());

  if (options.migrate.adopt) {
    return adopt(options.migrate, session.backend(), *migrator, *steps, console);
  }
  if (options.migrate.grants) {
    const auto code = options.migrate.print ? ExitCode::ok : migrate_up(*migrator, *steps, console);
    return code == ExitCode::ok ? grant_roles(session, options.migrate.print, console) : code;
  }
  if (options.migrate.print) {
    print_sql(*steps, console);
    return ExitCode::ok;
  }
  if (options.migrate.status) {
    print_status(*steps, console);
    return ExitCode::ok;
  }
  if (options.migrate.down_to) return migrate_down(options.migrate, *migrator, *steps, console);
  return migrate_up(*migrator, *steps, console);
}

}  // namespace postrider::cli
