#include "features/adoption/identity_check.hpp"

#include <string>

#include <fmt/format.h>

#include "base/text.hpp"
#include "store/adoption/layouts.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

/// The rows that are searched for a repeated id.
constexpr int max_sampled_ids = 100'000;

std::string origin_of_ids(const AdoptedTable& table, bool by_trigger) {
  const auto* invented = by_trigger
                             ? "gets a new, random id"
                             : "gets an id that is derived from its key, time, type and payload";
  const auto* column = table.column("id");
  if (!by_trigger && table.has("version"))
    return "Each row gets an id that is derived from its key, time, version, type and payload.";
  if (!table.has("id")) return fmt::format("No column has a UUID, so each row {}.", invented);
  if (column != nullptr && !may_hold_uuid(*column)) {
    return fmt::format("The column {} has no UUIDs, so each row {}.", column->name, invented);
  }
  auto own = fmt::format("An event's id is the UUID in {}.", table.setting("id"));
  if (column != nullptr && column->required && lower_case(column->type) == "uuid") return own;
  return fmt::format(
      "{} A row without one {}. An event's id is in lower case and with hyphens, however the row "
      "spells it.",
      own, invented);
}

void note_row_id(const AdoptedTable& table, AdoptionPreview& preview) {
  const auto* column = table.column("id");
  if (table.has(row_id_field)) {
    preview.notes.push_back(fmt::format(
        "The header id has the value of {} as the row spells it, also in the Debezium format, "
        "whose consumers skip a repeated value. To remove it, add --map header.id=.",
        table.setting(row_id_field)));
  } else if (column != nullptr && lower_case(column->type) != "uuid") {
    preview.notes.push_back(
        fmt::format("If consumers need the row's own id, add --map header.id={}.", column->name));
  }
}

/// Returns a column that is named like an event's id and is not used as that, or null.
const TableColumn* find_passed_over_id(const AdoptedTable& table) {
  const auto* used = table.column("id");
  if (used != nullptr && simplified_name(used->name) != "id" && may_hold_uuid(*used))
    return nullptr;
  for (const auto& each : table.columns()) {
    if (&each != used && may_hold_uuid(each) && simplified_name(each.name) != "id" &&
        is_usual_name("id", each.name)) {
      return &each;
    }
  }
  return nullptr;
}

}  // namespace

Result<void> check_identity(Tables& tables, const AdoptionPlan& plan, AdoptionPreview& preview) {
  const auto& table = plan.table;
  const bool by_trigger = plan.record.method == AdoptionMethod::trigger;
  preview.notes.push_back(origin_of_ids(table, by_trigger));
  note_row_id(table, preview);
  if (by_trigger && table.has("version")) {
    preview.notes.emplace_back(
        "--map version has no effect here, because a trigger copies a row only when it is "
        "inserted.");
  }
  if (const auto* other = find_passed_over_id(table)) {
    preview.notes.push_back(fmt::format(
        "The column {0} is not used as the id. If each row has its own UUID there, add --map "
        "id={0}.",
        other->name));
  }
  if (!by_trigger && !table.has("version") && !plan.earlier) {
    preview.notes.emplace_back(
        "A row that becomes unsent again with the same content keeps its id, so consumers may skip "
        "it. If the application rewrites rows, name a column that changes each time with --map "
        "version=COLUMN.");
  }
  const auto* column = table.column("id");
  if (plan.earlier == plan.record || column == nullptr || column->unique || !may_hold_uuid(*column))
    return {};
  const RowSql row(table);
  const auto repeated = count_rows(
      tables,
      fmt::format(
          "(SELECT id FROM (SELECT {0} AS id FROM {1} WHERE {2} AND length({0}) >= 32 LIMIT "
          "{3}) AS s GROUP BY id HAVING count(*) > 1) AS r",
          row.printable("id"), row.from(), table.has("filter") ? row.passes_filter() : "1 = 1",
          max_sampled_ids));
  // A trigger needs no privilege to read the table.
  if (!repeated && repeated.error().code != ErrorCode::permission_denied) return repeated.error();
  if (!repeated || *repeated == 0) return {};
  preview.concerns.push_back(fmt::format(
      "Several rows have the same id in {}, and {}. Name another column with --map id=COLUMN, or "
      "none with --map id=.",
      column->name,
      by_trigger ? "the insert of a row fails while a stored event has its id"
                 : "such rows are taken for duplicates unless their content differs"));
  return {};
}

}  // namespace postrider::adoption
