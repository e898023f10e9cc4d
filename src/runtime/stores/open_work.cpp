#include "runtime/stores/open_work.hpp"

#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "store/adoption/plan.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::runtime {
namespace {

/// The rows that the relay would take from one adopted table.
struct InheritedRows {
  std::string from;
  std::string discard;
};

Result<std::vector<InheritedRows>> inherited_rows(Tables& tables) {
  using adoption::AdoptionMethod;
  std::vector<InheritedRows> all;
  const auto records = POSTRIDER_TRY(adoption::list_adoptions(tables));
  for (const auto& record : records) {
    if (record.method == AdoptionMethod::trigger) continue;
    const auto table = adoption::open_adopted_table(tables, record);
    if (!table && adoption::is_refusal(table.error())) continue;  // No relay can read it either.
    if (!table) return table.error();
    const adoption::RowSql row(*table, "");
    const auto from = fmt::format("{} WHERE {}", row.table_name(), row.unsent());
    all.push_back({from, record.method == AdoptionMethod::mark
                             ? fmt::format("UPDATE {} SET {} WHERE {}", row.table_name(),
                                           row.mark_as_sent(), row.unsent())
                             : "DELETE FROM " + from});
  }
  return all;
}

auto open_work_columns(OpenWork& row) {
  return std::tie(row.events, row.jobs, row.sagas, row.messages, row.replays);
}

/// The original's processes do not run here, so their routes would collect events for ever.
Result<void> forget_original_routes(Tables& tables) {
  const auto stored = POSTRIDER_TRY(read_stored_routes(tables));
  if (stored.empty()) return {};
  return change_registry(tables, {}, [](RouteRegistry& registry, auto& /*open*/) -> Result<void> {
    registry.routes.clear();
    registry.transfers.clear();
    registry.sides_with_deliveries.clear();
    registry.forgotten_filters.clear();
    registry.holders.clear();
    return {};
  });
}

}  // namespace

std::string OpenWork::text() const {
  std::vector<std::string> parts;
  for (const auto& [count, noun] :
       {std::pair(events, "event"), std::pair(jobs, "job"), std::pair(sagas, "saga"),
        std::pair(messages, "received message"), std::pair(replays, "replay")}) {
    if (count > 0) parts.push_back(fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s"));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

Result<OpenWork> count_open_work(Tables& tables) {
  const auto counts = POSTRIDER_TRY(tables.select("open_work_count", {}, open_work_columns));
  auto work = counts.at(0);
  const auto owed = POSTRIDER_TRY(tables.first<std::int64_t>("open_work_count_owed"));
  work.events += owed.value_or(0);
  const auto adopted = POSTRIDER_TRY(inherited_rows(tables));
  for (const auto& rows : adopted)
    work.events += POSTRIDER_TRY(adoption::count_rows(tables, rows.from));
  return work;
}

Result<void> discard_open_work(Tables& tables) {
  for (const auto* statement :
       {"open_work_fence", "open_work_discard_holds", "open_work_discard_events",
        "open_work_discard_deliveries", "open_work_discard_sagas", "open_work_discard_saga_locks",
        "open_work_discard_messages", "open_work_discard_replays", "open_work_discard_owed",
        "open_work_discard_reservations"}) {
    POSTRIDER_TRY(tables.execute(statement));
  }
  POSTRIDER_TRY(tables.execute("witnesses_clear"));
  const auto adopted = POSTRIDER_TRY(inherited_rows(tables));
  for (const auto& rows : adopted)
    POSTRIDER_TRY(adoption::run_built(tables, "adopted_discard", rows.discard));
  return forget_original_routes(tables);
}

}  // namespace postrider::runtime
