#include "store/adoption/plan.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/text.hpp"
#include "base/try.hpp"
#include "base/utf8.hpp"
#include "store/adoption/layouts.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"
#include "store/common/sql_names.hpp"

namespace postrider::adoption {
namespace {

constexpr const char* identity_in_keys =
    "SELECT substr(name, 1, 36) FROM {schema}{prefix}postrider_schema "
    "WHERE number = 0 AND substr(name, 38) = 'keys'";

AdoptionRecord record_in(std::string table, AdoptionMethod method, std::string_view mapping) {
  constexpr std::string_view field = "store=";
  std::string store;
  if (mapping.starts_with(field)) store = take_until(mapping, ",").substr(field.size());
  return {std::move(table), method, std::string(mapping), std::move(store)};
}

/// What is adopted now.
struct Adoptions {
  bool is_migrated = false;
  std::vector<ForwardingTrigger> triggers;
  std::vector<AdoptionRecord> recorded;
  std::vector<AdoptionRecord> all;

  static Result<Adoptions> read(Tables& tables) {
    const auto ready = tables.run("adoption_ready");
    if (!ready) return ready.error();
    const auto records = list_adoptions(tables);
    if (!records) return records.error();
    const auto found = list_forwarding_triggers(tables);
    if (!found) return found.error();
    return Adoptions{!ready->rows.empty(), *found, *records, with_unrecorded(*records, *found)};
  }

  /// A table that no longer exists may be named without its schema and quotes, if that is unique.
  [[nodiscard]] const AdoptionRecord* find(const std::string& table, bool exists) const {
    const auto exact = std::ranges::find(all, table, &AdoptionRecord::table);
    if (exact != all.end()) return &*exact;
    const auto similar = [&](const auto& each) { return short_table_name(each.table) == table; };
    if (exists || std::ranges::count_if(all, similar) != 1) return nullptr;
    return &*std::ranges::find_if(all, similar);
  }

  [[nodiscard]] bool is_recorded(const std::string& table) const {
    return std::ranges::find(recorded, table, &AdoptionRecord::table) != recorded.end();
  }
};

Error not_adopted(const std::string& table) {
  return adoption_refused(
      fmt::format("{} is not adopted. `postrider doctor` lists the tables that are.",
                  clean_text(table, 200)),
      ErrorCode::not_found);
}

/// Fills in the placeholders, so that the statements can be printed.
Result<void> fill_in_names(Tables& tables, SchemaNames names,
                           std::vector<std::string>& statements) {
  if (tables.dialect() == SqlDialect::postgres && names.schema.empty()) {
    const auto current = tables.run("adoption_current_schema", {}, {SqlType::text});
    if (!current) return current.error();
    names.schema = string_in(current->rows.at(0).at(0));
  }
  for (auto& statement : statements)
    statement = store::substitute_names(statement, names);
  return {};
}

std::string forget_table(SqlDialect dialect, std::string_view bookkeeping,
                         const std::string& table) {
  return fmt::format("DELETE FROM {} WHERE table_name = {}", bookkeeping,
                     sql_literal(dialect, table));
}

Result<std::optional<AdoptionRecord>> find_earlier(const Adoptions& adoptions,
                                                   const AdoptedTable& table,
                                                   const AdoptionRequest& request) {
  if (adoptions.is_recorded(table.name()) || request.renamed_from.empty()) {
    if (const auto* own = adoptions.find(table.name(), true)) return std::optional(*own);
  }
  if (!request.renamed_from.empty()) {
    const auto* old = adoptions.find(request.renamed_from, false);
    if (old == nullptr) return not_adopted(request.renamed_from);
    return std::optional(*old);
  }
  const auto* present = trigger_on(adoptions.triggers, table.name());
  for (const auto& each : adoptions.recorded) {
    if (present == nullptr || !present->was_made_for(each.table)) continue;
    return adoption_refused(
        fmt::format("{0} has the trigger of the adopted table {1}. If you renamed that table, add "
                    "--renamed-from {1}.",
                    table.name(), each.table));
  }
  return std::optional<AdoptionRecord>();
}

/// Only a trigger on a database server sees which rows were written one after the other.
bool can_merge_listeners(const AdoptedTable& table, bool by_trigger) {
  return by_trigger && table.dialect() != SqlDialect::sqlite;
}

ColumnMapping first_mapping(const AdoptedTable& table, const AdoptionRequest& request,
                            const ColumnMapping& given) {
  auto mapping = recognize_columns(table, given);
  if (!given.contains("listener") &&
      !can_merge_listeners(table, !request.delete_rows && !mapping.contains("sent"))) {
    mapping.erase("listener");
  }
  const bool as_debezium = table.dialect() == SqlDialect::postgres && given.empty() &&
                           !request.delete_rows && !mapping.contains("sent") &&
                           check_debezium_layout(table);
  if (!as_debezium) return mapping;
  // Debezium ignores all other columns. Those that stay only order the rows that are copied.
  auto plain = parse_mapping(debezium_mapping).value();
  for (const auto* field : {"key", "created_at", "order"}) {
    if (mapping.contains(field)) plain.emplace(field, mapping.at(field));
  }
  return plain;
}

/// Tells whether consumers of Debezium's format expect an id that the event's UUID may not equal.
bool needs_row_id(const AdoptionRequest& request, const AdoptionPlan& plan) {
  const auto* id = plan.table.column("id");
  // A row with a version stands for several events, which must not share an id.
  if (id == nullptr || id->kind == ColumnKind::bytes || lower_case(id->type) == "uuid" ||
      plan.table.has("version")) {
    return false;
  }
  return request.has_debezium_route ||
         lower_case(plan.table.setting("aggregate_type")) == "aggregatetype";
}

/// Returns the table with its recorded key, if that column still exists but no longer identifies a
/// row. Requires: `table` has its new mapping.
std::optional<AdoptedTable> with_unusable_key(AdoptedTable table, const ColumnMapping& recorded) {
  const auto key = recorded.find("key");
  if (key == recorded.end() || !table.has("key")) return std::nullopt;
  auto mapping = table.mapping();
  mapping["key"] = key->second;
  if (!table.map(std::move(mapping)) || table.check_movable()) return std::nullopt;
  return table;
}

/// The fields that decide which rows are unsent or left alone can only follow a lost column, or
/// replace a key that has become unusable.
bool changes_unsent_rows(const AdoptedTable& table, const ColumnMapping& recorded,
                         const ColumnMapping& wanted) {
  auto lost = table.lost_fields(recorded);
  if (with_unusable_key(table, recorded)) lost.emplace_back("key");
  const auto differs = [&](const char* field) {
    const auto before = recorded.find(field);
    const auto after = wanted.find(field);
    if (before == recorded.end()) return after != wanted.end();
    return after == wanted.end() || before->second != after->second;
  };
  const auto changes = [&](const char* field, const char* column_field) {
    return differs(field) && std::ranges::find(lost, column_field) == lost.end();
  };
  return changes("key", "key") || changes("created_at", "created_at") || changes("sent", "sent") ||
         changes("unsent_value", "sent") || changes("filter", "filter") ||
         changes("filter_value", "filter");
}

/// Chooses mapping and method. A repeated adoption keeps what the request does not change.
Result<void> choose_adoption(const AdoptionRequest& request, AdoptionPlan& plan) {
  auto& table = plan.table;
  const auto& earlier = plan.earlier;
  const auto given = parse_mapping(request.mapping);
  if (!given) return given.error();
  const auto recorded = parse_mapping(earlier ? earlier->mapping : "");
  if (!recorded) return recorded.error();
  auto mapping = earlier ? *given : first_mapping(table, request, *given);
  mapping.insert(recorded->begin(), recorded->end());
  // An aggregate keeps its name, and so its order, when the table gets another.
  if (earlier && earlier->table != table.name() && mapping.contains("aggregate_id"))
    mapping.emplace("aggregate_type", "const:" + short_table_name(earlier->table));
  std::erase_if(mapping, [](const auto& pair) { return pair.second.empty(); });
  if (auto mapped = table.map(mapping); !mapped) return mapped;
  if (!earlier && !given->contains(row_id_field) && needs_row_id(request, plan)) {
    mapping.emplace(row_id_field, mapping.at("id"));
    if (auto mapped = table.map(mapping); !mapped) return mapped;
  }

  auto method = table.has("sent") ? AdoptionMethod::mark : AdoptionMethod::trigger;
  if (request.delete_rows || (earlier && earlier->method == AdoptionMethod::delete_rows))
    method = AdoptionMethod::delete_rows;
  plan.record = {table.name(), method, mapping_text(mapping), earlier ? earlier->store : ""};
  const bool moved = method != AdoptionMethod::trigger;
  plan.with_rows = request.with_rows.value_or(request.since || (moved && !earlier));
  if (earlier &&
      (earlier->method != method || (moved && changes_unsent_rows(table, *recorded, mapping)))) {
    return adoption_refused(fmt::format(
        "{0} is adopted already, with the method {1} and the columns {2}. To change the method or "
        "which rows count as unsent, run `postrider migrate --release {0}` first.",
        earlier->table, method_word(earlier->method), earlier->mapping));
  }
  if (table.has("listener") && !can_merge_listeners(table, !moved)) {
    return adoption_refused(
        "--map listener=COLUMN needs a trigger on PostgreSQL, MySQL or MariaDB. Choose one "
        "listener with --map filter=COLUMN,filter_value=VALUE instead.");
  }
  if (request.since && !table.has_time("created_at")) {
    return adoption_refused(fmt::format(
        "--since needs the time at which a row of {} was written. Name its column with --map "
        "created_at=COLUMN.",
        table.name()));
  }
  return moved ? table.check_movable() : Result<void>();
}

/// The statements look the identity up themselves, because printed ones may run on any store.
std::string mapping_with_store(const AdoptionPlan& plan) {
  auto mapping = RowSql(plan.table).literal(plan.record.mapping);
  if (plan.record.method == AdoptionMethod::trigger) return mapping;
  const auto* const identity =
      plan.earlier ? "CASE WHEN substr(mapping, 1, 6) = 'store=' THEN substr(mapping, 7, 36) END"
                   : identity_in_keys;
  if (plan.table.dialect() != SqlDialect::mariadb)
    return fmt::format("coalesce('store=' || ({}) || ',', '') || {}", identity, mapping);
  return fmt::format("concat_ws(',', concat('store=', CAST(({}) AS BINARY)), {})", identity,
                     mapping);
}

void plan_record(const Adoptions& adoptions, AdoptionPlan& plan) {
  const RowSql row(plan.table);
  const auto name = row.literal(plan.record.table);
  const auto mapping = mapping_with_store(plan);
  if (!plan.earlier || !adoptions.is_recorded(plan.earlier->table)) {
    plan.bookkeeping.push_back(
        fmt::format("INSERT INTO {} (table_name, method, mapping)\nVALUES ({}, '{}', {})",
                    adoptions_table, name, method_word(plan.record.method), mapping));
  } else if (*plan.earlier != plan.record) {
    plan.bookkeeping.push_back(
        fmt::format("UPDATE {} SET table_name = {}, mapping = {}\nWHERE table_name = {}",
                    adoptions_table, name, mapping, row.literal(plan.earlier->table)));
  }
}

/// The relay's role may not update these rows, and a migration's role need not either.
std::string copy_skips(const std::string& old_name, const std::string& name) {
  return fmt::format(
      "INSERT INTO {0} (table_name, row_key)\nSELECT {1}, row_key FROM {0} WHERE table_name = "
      "{2} AND problem IS NULL",
      skips_table, name, old_name);
}

/// One row's new key can equal another's old key, so the new ones are collected under another name.
void plan_new_skip_keys(const std::string& is_left_alone, AdoptionPlan& plan) {
  const RowSql row(plan.table);
  const std::string interim = "(new keys)";
  plan.bookkeeping.insert(
      plan.bookkeeping.end(),
      {fmt::format("INSERT INTO {} (table_name, row_key)\nSELECT DISTINCT {}, {} FROM {} WHERE {}",
                   skips_table, row.literal(interim), row.skip_key(), row.from(), is_left_alone),
       forget_table(plan.table.dialect(), skips_table, plan.table.name()),
       copy_skips(row.literal(interim), row.literal(plan.table.name())),
       forget_table(plan.table.dialect(), skips_table, interim)});
}

void plan_moving(const AdoptionRequest& request, AdoptionPlan& plan) {
  const RowSql row(plan.table);
  const auto name = row.literal(plan.table.name());
  const auto forget = forget_table(plan.table.dialect(), skips_table, plan.table.name());
  if (plan.earlier && !plan.with_rows) {
    const auto old_name = row.literal(plan.earlier->table);
    const auto former = with_unusable_key(plan.table, parse_mapping(plan.earlier->mapping).value());
    const auto is_left_alone = fmt::format(
        "EXISTS (SELECT 1 FROM {} AS s WHERE s.table_name = {} AND s.row_key = {} AND "
        "s.problem IS NULL)",
        skips_table, old_name, former ? RowSql(*former).skip_key() : row.skip_key());
    plan.rows_to_send = row.unsent() + " AND NOT " + is_left_alone;
    if (former) {
      plan_new_skip_keys(is_left_alone, plan);
    } else if (old_name != name) {
      plan.bookkeeping.push_back(copy_skips(old_name, name));
    }
    // The rows that were set aside get another try.
    plan.bookkeeping.push_back(forget + " AND problem IS NOT NULL");
  } else {
    plan.bookkeeping.push_back(forget);
    const auto older = request.since ? row.created_before(*request.since) : "";
    if (plan.with_rows)
      plan.rows_to_send = row.unsent() + (request.since ? " AND NOT " + older : "");
    if (!plan.with_rows || request.since) {
      plan.rows_left_alone = row.unsent() + (request.since ? " AND " + older : "");
      plan.bookkeeping.push_back(fmt::format(
          "INSERT INTO {} (table_name, row_key)\nSELECT DISTINCT {}, {} FROM {} WHERE {}",
          skips_table, name, row.skip_key(), row.from(), plan.rows_left_alone));
    }
  }
  if (plan.earlier && plan.earlier->table != plan.table.name())
    plan.bookkeeping.push_back(
        forget_table(plan.table.dialect(), skips_table, plan.earlier->table));
}

void plan_forwarding(const Adoptions& adoptions, const AdoptionRequest& request,
                     AdoptionPlan& plan) {
  const auto& table = plan.table;
  const auto* present = trigger_on(adoptions.triggers, table.name());
  // A trigger without its definer has refused every insert, so it has missed no row.
  const bool had_gap = present == nullptr || (present->state != "A" && present->state != "N");
  plan.installs_trigger = had_gap || present->state == "N" || plan.earlier != plan.record ||
                          present->is_outdated(table);
  if (plan.installs_trigger) plan.statements = install_forwarding(table, adoptions.triggers);
  for (const auto& each : adoptions.triggers) {
    if (plan.installs_trigger && &each != present && each.was_made_for(table.name()))
      plan.trigger_taken_from = each.table;
  }
  if (plan.earlier && plan.earlier->table != table.name()) {
    // It comes last, when the table no longer depends on it.
    for (auto& each : drop_forwarding(table.dialect(), plan.earlier->table, adoptions.triggers))
      plan.statements.push_back(std::move(each));
  }
  if (!plan.with_rows || (plan.earlier && !had_gap && !request.since)) return;
  const RowSql row(table);
  auto wanted = row.unsent();
  if (request.since) {
    wanted += " AND NOT " + row.created_before(*request.since);
  } else if (const auto* completed = completion_column(table)) {
    wanted += fmt::format(" AND {} IS NULL", row.value(*completed));
  }
  for (auto& each : copy_rows(table, wanted))
    plan.statements.push_back(std::move(each));
  plan.rows_to_send = wanted + (adoptions.is_migrated ? " AND " + not_forwarded(table) : "");
}

/// Returns how many rows the statements changed.
Result<std::int64_t> run_statements(Tables& tables, const std::vector<std::string>& all) {
  std::int64_t changed = 0;
  for (const auto& statement : all) {
    const auto done = run_built(tables, "adoption", statement);
    if (!done) return done.error();
    changed += done->affected;
  }
  return changed;
}

Result<void> audit_adoption(Tables& tables, const Operator& who, std::string action,
                            const std::string& table, std::string detail) {
  const auto written = tables.run("adoption_audit", {{":who", who.name},
                                                     {":action", std::move(action)},
                                                     {":object", table},
                                                     {":reason", who.reason},
                                                     {":detail", std::move(detail)}});
  if (!written) return written.error();
  return {};
}

}  // namespace

std::string method_word(AdoptionMethod method) {
  if (method == AdoptionMethod::mark) return "mark";
  return method == AdoptionMethod::trigger ? "trigger" : "delete";
}

Result<std::vector<AdoptionRecord>> list_adoptions(Tables& tables) {
  std::vector<AdoptionRecord> records;
  const auto ready = tables.run("adoption_ready");
  if (!ready) return ready.error();
  if (ready->rows.empty()) return records;
  const auto found = tables.run("adoption_list", {}, std::vector(3, SqlType::text));
  if (!found) return found.error();
  for (const auto& row : found->rows) {
    for (const auto method :
         {AdoptionMethod::mark, AdoptionMethod::delete_rows, AdoptionMethod::trigger}) {
      if (method_word(method) == string_in(row[1]))
        records.push_back(record_in(string_in(row[0]), method, string_in(row[2])));
    }
  }
  return records;
}

std::vector<AdoptionRecord> with_unrecorded(std::vector<AdoptionRecord> records,
                                            std::span<const ForwardingTrigger> triggers) {
  for (const auto& trigger : triggers) {
    if (trigger.needs_no_record() &&
        std::ranges::find(records, trigger.table, &AdoptionRecord::table) == records.end()) {
      records.push_back({trigger.table, AdoptionMethod::trigger, std::string(debezium_mapping)});
    }
  }
  return records;
}

Result<AdoptedTable> open_adopted_table(Tables& tables, const AdoptionRecord& record) {
  auto table = AdoptedTable::read(tables, record.table);
  if (!table) return table;
  table->set_store(record.store);
  const auto mapping = parse_mapping(record.mapping);
  if (!mapping) return mapping.error();
  if (auto mapped = table->map(*mapping); !mapped) return mapped.error();
  if (record.method == AdoptionMethod::trigger) return table;
  if (record.method == AdoptionMethod::mark && !table->has("sent"))
    return adoption_refused("the adoption names no column to mark. Release it and adopt it again.");
  if (auto movable = table->check_movable(); !movable) return movable.error();
  return table;
}

Result<AdoptionPlan> plan_adoption(Tables& tables, const SchemaNames& names,
                                   const AdoptionRequest& request) {
  auto table = AdoptedTable::read(tables, request.table);
  if (!table) return table.error();
  if (table->find_column("routed_at") != nullptr && table->find_column("payload_bytes") != nullptr)
    return adoption_refused(table->name() + " is Postrider's own table. It needs no adoption.");
  const auto adoptions = Adoptions::read(tables);
  if (!adoptions) return adoptions.error();
  auto earlier = find_earlier(*adoptions, *table, request);
  if (!earlier) return earlier.error();

  AdoptionPlan plan;
  plan.table = std::move(table).value();
  plan.earlier = std::move(earlier).value();
  plan.is_migrated = adoptions->is_migrated;
  if (auto chosen = choose_adoption(request, plan); !chosen) return chosen.error();
  if (!plan.earlier && plan.is_migrated && plan.record.method != AdoptionMethod::trigger) {
    const auto found =
        POSTRIDER_TRY(run_built(tables, "adoption_store", identity_in_keys, {}, {SqlType::text}));
    if (!found.rows.empty()) plan.record.store = string_in(found.rows[0][0]);
  }
  plan.table.set_store(plan.record.store);
  plan.was_adopted =
      plan.earlier && (plan.record.method != AdoptionMethod::trigger ||
                       trigger_on(adoptions->triggers, plan.record.table) != nullptr);
  plan_record(*adoptions, plan);
  if (plan.record.method == AdoptionMethod::trigger) {
    plan_forwarding(*adoptions, request, plan);
  } else {
    plan_moving(request, plan);
  }
  for (auto* statements : {&plan.statements, &plan.bookkeeping}) {
    if (auto filled = fill_in_names(tables, names, *statements); !filled) return filled.error();
  }
  return plan;
}

Result<ReleasePlan> plan_release(Tables& tables, const SchemaNames& names,
                                 const std::string& given) {
  // The table may have been dropped.
  const auto table = AdoptedTable::read(tables, given);
  if (!table && !is_refusal(table.error())) return table.error();
  const auto adoptions = Adoptions::read(tables);
  if (!adoptions) return adoptions.error();
  ReleasePlan plan{table ? table->name() : given, {}};
  const auto* record = adoptions->find(plan.table, table.ok());
  if (record != nullptr) {
    plan.table = record->table;
  } else if (trigger_on(adoptions->triggers, plan.table) == nullptr) {
    return not_adopted(plan.table);
  }
  if (record == nullptr || record->method == AdoptionMethod::trigger)
    plan.statements = drop_forwarding(tables.dialect(), plan.table, adoptions->triggers);
  if (adoptions->is_recorded(plan.table)) {
    for (const auto bookkeeping : {adoptions_table, skips_table})
      plan.statements.push_back(forget_table(tables.dialect(), bookkeeping, plan.table));
  }
  if (auto filled = fill_in_names(tables, names, plan.statements); !filled) return filled.error();
  return plan;
}

Result<void> apply_adoption(Tables& tables, const AdoptionPlan& plan, const Operator& who) {
  if (auto done = run_statements(tables, plan.statements); !done) return done.error();
  const auto changed = run_statements(tables, plan.bookkeeping);
  if (!changed) return changed.error();
  if (plan.statements.empty() && *changed == 0) return {};
  auto detail =
      fmt::format("method {}, columns {}", method_word(plan.record.method), plan.record.mapping);
  if (plan.earlier && plan.earlier->table != plan.record.table)
    detail += ", renamed from " + plan.earlier->table;
  if (!plan.rows_to_send.empty()) detail += ", with existing rows";
  return audit_adoption(tables, who, "adopt", plan.record.table, std::move(detail));
}

Result<void> apply_release(Tables& tables, const ReleasePlan& plan, const Operator& who) {
  if (auto done = run_statements(tables, plan.statements); !done) return done.error();
  return audit_adoption(tables, who, "release", plan.table, "");
}

}  // namespace postrider::adoption
