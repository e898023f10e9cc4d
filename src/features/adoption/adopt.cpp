#include "features/adoption/adopt.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/table.hpp"
#include "features/adoption/adoption.hpp"
#include "features/common/statements.hpp"

namespace postrider::cli {
namespace {

// Copying the rows of a large table takes longer than any call of a relay.
Deadline adoption_deadline() {
  return Deadline::after(std::chrono::minutes(10));
}

void print_adoption_sql(const std::vector<std::string>& statements, Console& console) {
  console.print("-- After the migrations.\nBEGIN;\n");
  for (const auto& statement : statements)
    console.print(statement + ";\n");
  console.print("COMMIT;\n");
}

/// Adopts a table in Debezium's layout on PostgreSQL, as the library's `adopt_postgres_table` does.
ExitCode adopt_debezium_table(Adoption adoption, const AdoptionReport& plan, bool print,
                              const Session& session, const std::function<ExitCode()>& migrate_up,
                              Console& console) {
  if (print) {
    console.print(fmt::format("-- After the migrations.\nBEGIN;\n{}COMMIT;\n", plan.sql));
    return ExitCode::ok;
  }
  if (const auto code = migrate_up(); code != ExitCode::ok) return code;
  adoption.dry_run = false;
  const auto done = session.backend().adopt(adoption, adoption_deadline());
  if (!done) return console.fail("migrate", done.error());
  const auto* adopted = adoption.with_rows
                            ? "was adopted, including its existing rows."
                            : "was adopted. New rows become events, but existing rows do not.";
  console.print(
      fmt::format("{} {}\n", harmless(done->table),
                  done->was_adopted ? "was already adopted. No rows were copied." : adopted));
  return ExitCode::ok;
}

void describe_adoption(const maintenance::AdoptionPlan& plan, bool with_rows, Console& console) {
  using maintenance::AdoptionMethod;
  const auto table = harmless(plan.record.table);
  console.print(fmt::format("{} {}. Its columns: {}\n", table,
                            plan.was_adopted ? "was already adopted" : "was adopted",
                            harmless(plan.record.mapping)));
  if (plan.record.method == AdoptionMethod::trigger) {
    console.print(
        fmt::format("A trigger turns each new row into an event. Old rows were {}copied.\n",
                    with_rows && !plan.was_adopted ? "" : "not "));
    return;
  }
  const bool marks = plan.record.method == AdoptionMethod::mark;
  console.print(fmt::format(
      "The relay turns each unsent row into an event and {} it. It needs the privileges SELECT{} "
      "on the table.\nA running relay starts within 10 seconds.\n",
      marks ? "marks" : "deletes", marks ? " and UPDATE" : ", UPDATE and DELETE"));
  if (plan.rows_left_alone > 0) {
    console.print(
        fmt::format("Existing unsent rows that will not be sent: {}. To send them, run this "
                    "command again with --with-rows.\n",
                    plan.rows_left_alone));
  }
  if (plan.missing_index) {
    console.print(fmt::format("Each poll reads the whole table until you add an index:\n  {};\n",
                              harmless(*plan.missing_index)));
  }
}

}  // namespace

ExitCode adopt_table(const MigrateOptions& options, const Session& session,
                     const std::function<ExitCode()>& migrate_up, Console& console) {
  const maintenance::AdoptionRequest request{options.adopt.value_or(""),
                                             fmt::format("{}", fmt::join(options.map, ",")),
                                             options.with_rows, options.delete_rows};
  const auto database = session.backend().saga_store();
  const auto plan =
      maintenance::plan_adoption(*database, session.settings().names, request, adoption_deadline());

  // The general plan is preferred if it is recorded already, or if it needs no trigger.
  const bool general =
      plan && (plan->was_adopted || plan->record.method != maintenance::AdoptionMethod::trigger);
  if (session.backend().adopt && !general && options.map.empty() && !options.delete_rows) {
    const Adoption adoption{
        .table = request.table, .with_rows = request.with_rows, .dry_run = true};
    if (const auto debezium = session.backend().adopt(adoption, adoption_deadline())) {
      return adopt_debezium_table(adoption, *debezium, options.print, session, migrate_up, console);
    }
  }
  if (!plan) return console.fail("migrate", plan.error());
  if (options.print) {
    print_adoption_sql(plan->statements, console);
    return ExitCode::ok;
  }
  if (const auto code = migrate_up(); code != ExitCode::ok) return code;
  const auto done = maintenance::apply_statements(*database, plan->statements, adoption_deadline());
  if (!done) return console.fail("migrate", done.error());
  describe_adoption(*plan, options.with_rows, console);
  return ExitCode::ok;
}

ExitCode release_table(const MigrateOptions& options, const Session& session, Console& console) {
  const auto table = options.release.value_or("");
  const auto database = session.backend().saga_store();
  const auto statements =
      maintenance::plan_release(*database, session.settings().names, table, session.deadline());
  if (!statements) return console.fail("migrate", statements.error());
  if (options.print) {
    print_adoption_sql(*statements, console);
    return ExitCode::ok;
  }
  const auto done = maintenance::apply_statements(*database, *statements, adoption_deadline());
  if (!done) return console.fail("migrate", done.error());
  console.print(
      fmt::format("{} was released. Its rows no longer become events.\n", harmless(table)));
  return ExitCode::ok;
}

std::optional<ExitCode> check_nothing_adopted(const Session& session, Console& console) {
  const auto records = maintenance::in_transaction<std::vector<maintenance::AdoptionRecord>>(
      *session.backend().saga_store(), session.deadline(), maintenance::list_adoptions);
  if (!records) return console.fail("migrate", records.error());
  if (records->empty()) return std::nullopt;
  return console.fail(
      "migrate", maintenance::adoption_refused(
                     fmt::format("{0} is adopted. Run `postrider migrate --release {0}` first.",
                                 records->front().table),
                     ErrorCode::conflict));
}

}  // namespace postrider::cli
