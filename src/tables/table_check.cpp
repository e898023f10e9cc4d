#include "tables/table_check.hpp"

#include "store/common/usable_schema.hpp"

namespace postrider {
namespace {

Result<void> check_table_state(Tables& tables, bool runs_work) {
  const auto found = tables.select<int, std::string, bool>("table_state");
  if (!found) return found.error().code == ErrorCode::timeout ? found.error() : Result<void>();
  const auto& [step, former_schema, awaits_answer] = found->at(0);
  auto fault = step < POSTRIDER_NEWEST_SCHEMA
                   ? store::old_schema_message(step, POSTRIDER_NEWEST_SCHEMA)
                   : store::copied_store_fault(former_schema, runs_work && awaits_answer);
  if (fault.empty()) return {};
  return Error{ErrorCode::schema_mismatch, Disposition::stop, std::move(fault), "schema", ""};
}

}  // namespace

Result<void> check_tables(Tables& tables) {
  return check_table_state(tables, false);
}

Result<void> check_tables_may_run(Tables& tables) {
  return check_table_state(tables, true);
}

}  // namespace postrider
