// The library's way to adopt a table: the general adoption, limited to Debezium's layout.

#include <utility>

#include <postrider/store/postgres.hpp>
#include <postrider/store/sagas.hpp>

#include "store/adoption/plan.hpp"

namespace postrider {

Result<AdoptionReport> adopt_postgres_table(PostgresOptions options, const Adoption& adoption,
                                            Deadline deadline) {
  const auto names = options.names;
  const adoption::AdoptionRequest request{
      .table = adoption.table, .with_rows = adoption.with_rows, .only_debezium = true};
  AdoptionReport report;
  const auto adopt = [&](const SagaTransaction& open) -> Result<void> {
    auto plan = adoption::plan_adoption(open.session(), names, request);
    if (!plan) return plan.error();
    // The trigger of this layout also works on a schema that cannot record it.
    if (!plan->is_migrated) plan->bookkeeping.clear();
    report = {plan->record.table, plan->was_adopted, ""};
    for (const auto* statements : {&plan->statements, &plan->bookkeeping}) {
      for (const auto& statement : *statements)
        report.sql += statement + ";\n";
    }
    if (adoption.dry_run || report.was_adopted) return {};
    return adoption::apply_adoption(open.session(), *plan, {"adopt_postgres_table", ""});
  };
  const auto done = make_postgres_saga_store(std::move(options))->transact(deadline, adopt);
  if (!done) return done.error();
  return report;
}

}  // namespace postrider
