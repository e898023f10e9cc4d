#include "features/adoption/adoption.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "features/adoption/adoption_trigger.hpp"
#include "features/adoption/built_statements.hpp"
#include "features/common/statements.hpp"
#include "store/common/sql_names.hpp"

namespace postrider::maintenance {
namespace {

constexpr std::string_view adoptions_table = "{schema}{prefix}outbox_adoptions";
constexpr std::string_view skips_table = "{schema}{prefix}outbox_adoption_skips";
/// From this many rows on, `doctor` asks for an index on the column `sent`.
constexpr std::int64_t rows_worth_an_index = 10'000;

struct ForwardingTrigger {
  std::string table;
  std::string state;  ///< as in pg_trigger.tgenabled
  std::string name;
};

Result<std::vector<ForwardingTrigger>> list_forwarding_triggers(SqlSession& session) {
  const auto found = run(session, "adoption_triggers", {}, std::vector(3, SqlType::text));
  if (!found) return found.error();
  std::vector<ForwardingTrigger> triggers;
  for (const auto& row : found->rows)
    triggers.push_back({text_of(row[0]), text_of(row[1]), text_of(row[2])});
  return triggers;
}

bool has_forwarding(const std::vector<ForwardingTrigger>& triggers, const std::string& table) {
  return std::ranges::find(triggers, table, &ForwardingTrigger::table) != triggers.end();
}

/// Fills in the placeholders, so that the statements can be printed.
Result<void> fill_in_names(SqlSession& session, SchemaNames names,
                           std::vector<std::string>& statements) {
  if (session.dialect() == SqlDialect::postgres && names.schema.empty()) {
    const auto current = run(session, "adoption_current_schema", {}, {SqlType::text});
    if (!current) return current.error();
    names.schema = text_of(current->rows.at(0).at(0));
  }
  for (auto& statement : statements)
    statement = store::substitute_names(statement, names);
  return {};
}

Result<std::int64_t> count_rows(SqlSession& session, const std::string& from) {
  const auto counted =
      run_built(session, "adopted_count", "SELECT count(*) FROM " + from, {}, {SqlType::integer});
  if (!counted) return counted.error();
  return std::get<std::int64_t>(counted->rows.at(0).at(0));
}

std::string forget_table(std::string_view bookkeeping, const std::string& table) {
  return fmt::format("DELETE FROM {} WHERE table_name = '{}'", bookkeeping, table);
}

/// Chooses mapping and method. A repeated adoption keeps what the request does not change.
Result<AdoptionRecord> choose_adoption(AdoptedTable& table, const AdoptionRequest& request,
                                       const AdoptionRecord* earlier) {
  const bool keeps_mapping = earlier != nullptr && request.mapping.empty();
  const auto given = parse_mapping(keeps_mapping ? earlier->mapping : request.mapping);
  if (!given) return given.error();
  if (auto mapped = table.map(keeps_mapping ? *given : table.recognize(*given)); !mapped)
    return mapped.error();
  AdoptionRecord record{table.name(), AdoptionMethod::trigger, mapping_text(table.mapping())};
  if (table.column("sent") != nullptr) record.method = AdoptionMethod::mark;
  if (request.delete_rows || (earlier != nullptr && earlier->method == AdoptionMethod::delete_rows))
    record.method = AdoptionMethod::delete_rows;
  if (record.method != AdoptionMethod::trigger) {
    if (auto movable = table.check_movable(); !movable) return movable.error();
  }
  if (earlier != nullptr &&
      (earlier->method != record.method || earlier->mapping != record.mapping)) {
    return adoption_refused(fmt::format(
        "{0} is adopted already, with the method {1} and the columns {2}. To change that, run "
        "`postrider migrate --release {0}` first.",
        table.name(), method_word(earlier->method), earlier->mapping));
  }
  return record;
}

Result<void> plan_moving(SqlSession& session, const AdoptedTable& table, bool with_rows,
                         AdoptionPlan& plan) {
  plan.missing_index = table.missing_index();
  if (with_rows || !plan.was_adopted)
    plan.statements.push_back(forget_table(skips_table, table.name()));
  if (with_rows || plan.was_adopted) return {};
  const auto unsent_rows = fmt::format("{} AS t WHERE {}", table.sql_name(), table.unsent());
  const auto counted = count_rows(session, unsent_rows);
  if (!counted) return counted.error();
  plan.rows_left_alone = *counted;
  plan.statements.push_back(
      fmt::format("INSERT INTO {} (table_name, row_key)\nSELECT DISTINCT '{}', {} FROM {}",
                  skips_table, table.name(), table.skip_key(), unsent_rows));
  return {};
}

Result<AdoptionPlan> plan_adoption_in(SqlSession& session, const SchemaNames& names,
                                      const AdoptionRequest& request) {
  auto table = AdoptedTable::read(session, request.table);
  if (!table) return table.error();
  if (table->has_column("routed_at") && table->has_column("payload_bytes"))
    return adoption_refused(table->name() + " is Postrider's own table. It needs no adoption.");
  const auto records = list_adoptions(session);
  if (!records) return records.error();
  const auto triggers = list_forwarding_triggers(session);
  if (!triggers) return triggers.error();
  const auto earlier = std::ranges::find(*records, table->name(), &AdoptionRecord::table);

  AdoptionPlan plan;
  plan.was_adopted = earlier != records->end();
  const bool forwarded = has_forwarding(*triggers, table->name());
  if (forwarded && !plan.was_adopted) {
    return adoption_refused(fmt::format(
        "{0} is adopted already, with a trigger. To change that, run `postrider migrate --release "
        "{0}` first.",
        table->name()));
  }
  const auto record = choose_adoption(*table, request, plan.was_adopted ? &*earlier : nullptr);
  if (!record) return record.error();
  plan.record = *record;

  if (record->method != AdoptionMethod::trigger) {
    if (auto planned = plan_moving(session, *table, request.with_rows, plan); !planned)
      return planned.error();
  } else if (!forwarded) {
    plan.statements = create_forwarding(*table, request.with_rows && !plan.was_adopted);
  } else if (session.dialect() == SqlDialect::postgres) {
    plan.statements.push_back(enable_forwarding(table->name()));
  }
  if (!plan.was_adopted) {
    plan.statements.push_back(
        fmt::format("INSERT INTO {} (table_name, method, mapping)\nVALUES ('{}', '{}', '{}')",
                    adoptions_table, record->table, method_word(record->method), record->mapping));
  }
  if (auto filled = fill_in_names(session, names, plan.statements); !filled) return filled.error();
  return plan;
}

Result<std::vector<std::string>> plan_release_in(SqlSession& session, const SchemaNames& names,
                                                 const std::string& given) {
  // The table may have been dropped.
  const auto table = AdoptedTable::read(session, given);
  if (!table && table.error().origin != "adopt") return table.error();
  const auto name = table ? table->name() : given;
  const auto records = list_adoptions(session);
  if (!records) return records.error();
  const auto triggers = list_forwarding_triggers(session);
  if (!triggers) return triggers.error();
  const auto record = std::ranges::find(*records, name, &AdoptionRecord::table);
  const bool recorded = record != records->end();
  if (!recorded && !has_forwarding(*triggers, name)) {
    return adoption_refused(
        fmt::format("{} is not adopted. `postrider doctor` lists the tables that are.",
                    clean_text(name, 200)),
        ErrorCode::not_found);
  }
  if (name.find_first_of(recorded ? ":'\\" : ":") != std::string::npos) {
    return adoption_refused(
        "the table's name has a character that --release cannot use. Drop its trigger yourself.");
  }
  std::vector<std::string> statements;
  if (!recorded || record->method == AdoptionMethod::trigger)
    statements = drop_forwarding(session.dialect(), name);
  if (recorded) {
    statements.push_back(forget_table(adoptions_table, name));
    statements.push_back(forget_table(skips_table, name));
  }
  if (auto filled = fill_in_names(session, names, statements); !filled) return filled.error();
  return statements;
}

void diagnose_forwarding(const ForwardingTrigger& trigger, Diagnosis& diagnosis) {
  diagnosis.facts.push_back({"adopted " + trigger.table, "by trigger"});
  const auto fix =
      fmt::format("ALTER TABLE {} ENABLE ALWAYS TRIGGER {}", trigger.table, trigger.name);
  if (trigger.state == "O") {
    diagnosis.findings.push_back(
        {"adoption_skips_replicas", FindingSeverity::warning, trigger.table,
         "the forwarding trigger does not fire where session_replication_role is replica.",
         "Rows from an import or a subscription do not become events.", fix});
  } else if (trigger.state != "A") {
    diagnosis.findings.push_back({"adoption_trigger_disabled", FindingSeverity::error,
                                  trigger.table, "the forwarding trigger is disabled.",
                                  "New rows do not become events.", fix});
  }
}

Result<void> diagnose_skipped_rows(SqlSession& session, const AdoptedTable& table,
                                   Diagnosis& diagnosis) {
  const auto skipped = run_built(
      session, "adopted_skipped",
      fmt::format("SELECT s.problem, count(*), min({}) FROM {} AS t INNER JOIN {} AS s ON "
                  "s.table_name = '{}' AND s.row_key = {} WHERE {} GROUP BY s.problem LIMIT 20",
                  table.printable("key"), table.sql_name(), skips_table, table.name(),
                  table.skip_key(), table.unsent()),
      {}, {SqlType::text, SqlType::integer, SqlType::text});
  if (!skipped) return skipped.error();
  const auto again = fmt::format("`postrider migrate --adopt {} --with-rows`", table.name());
  for (const auto& row : skipped->rows) {
    const auto count = std::get<std::int64_t>(row[1]);
    if (const auto problem = text_of(row[0]); !problem.empty()) {
      diagnosis.findings.push_back(
          {"adopted_rows_invalid", FindingSeverity::error, table.name(),
           fmt::format("{} of its rows cannot become events, such as the one with the key {}: {}",
                       count, clean_text(text_of(row[2]), 200), problem),
           "The relay leaves them unsent.",
           fmt::format("Delete them, or correct them and run {}.", again)});
    } else {
      diagnosis.findings.push_back(
          {"adopted_rows_left", FindingSeverity::note, table.name(),
           fmt::format("{} of its unsent rows are from before the adoption.", count),
           "The relay does not send them.", fmt::format("To send them, run {}.", again)});
    }
  }
  return {};
}

Result<void> diagnose_moved_table(SqlSession& session, const AdoptedTable& table,
                                  Diagnosis& diagnosis) {
  const auto waiting =
      count_rows(session, fmt::format("{} AS t WHERE {}", table.sql_name(), table.movable()));
  if (!waiting) return waiting.error();
  diagnosis.facts.push_back({"adopted " + table.name(), fmt::format("rows waiting: {}", *waiting)});
  if (const auto index = table.missing_index()) {
    const auto rows = count_rows(session, fmt::format("(SELECT 1 AS one FROM {} LIMIT {}) AS t",
                                                      table.sql_name(), rows_worth_an_index));
    if (!rows) return rows.error();
    if (*rows == rows_worth_an_index) {
      diagnosis.findings.push_back(
          {"adoption_index_missing", FindingSeverity::warning, table.name(),
           "no index covers the unsent rows.",
           "Each poll reads the whole table, so the relay polls less often.", *index});
    }
  }
  return diagnose_skipped_rows(session, table, diagnosis);
}

Result<Diagnosis> examine_adoptions_in(SqlSession& session) {
  Diagnosis diagnosis;
  const auto triggers = list_forwarding_triggers(session);
  if (!triggers) return triggers.error();
  for (const auto& trigger : *triggers)
    diagnose_forwarding(trigger, diagnosis);
  const auto records = list_adoptions(session);
  if (!records) return records.error();
  for (const auto& record : *records) {
    const auto table = open_adopted_table(session, record);
    if (!table && table.error().origin != "adopt") return table.error();
    if (!table) {
      diagnosis.findings.push_back(
          {"adopted_table_changed", FindingSeverity::error, record.table, table.error().message,
           "Its rows do not become events.",
           fmt::format("Run `postrider migrate --release {}`, and adopt it again.", record.table)});
    } else if (record.method != AdoptionMethod::trigger) {
      if (auto done = diagnose_moved_table(session, *table, diagnosis); !done) return done.error();
    } else if (!has_forwarding(*triggers, record.table)) {
      diagnosis.findings.push_back(
          {"adoption_trigger_missing", FindingSeverity::error, record.table,
           "the forwarding trigger is missing, or this user may not see it.",
           "New rows do not become events.",
           fmt::format("Run `postrider migrate --adopt {}`.", record.table)});
    }
  }
  return diagnosis;
}

}  // namespace

std::string method_word(AdoptionMethod method) {
  if (method == AdoptionMethod::mark) return "mark";
  return method == AdoptionMethod::trigger ? "trigger" : "delete";
}

Result<std::vector<AdoptionRecord>> list_adoptions(SqlSession& session) {
  std::vector<AdoptionRecord> records;
  const auto ready = run(session, "adoption_ready");
  if (!ready) return ready.error();
  if (ready->rows.empty()) return records;
  const auto found = run(session, "adoption_list", {}, std::vector(3, SqlType::text));
  if (!found) return found.error();
  for (const auto& row : found->rows) {
    for (const auto method :
         {AdoptionMethod::mark, AdoptionMethod::delete_rows, AdoptionMethod::trigger}) {
      if (method_word(method) == text_of(row[1]))
        records.push_back({text_of(row[0]), method, text_of(row[2])});
    }
  }
  return records;
}

Result<AdoptedTable> open_adopted_table(SqlSession& session, const AdoptionRecord& record) {
  auto table = AdoptedTable::read(session, record.table);
  if (!table) return table;
  const auto mapping = parse_mapping(record.mapping);
  if (!mapping) return mapping.error();
  if (auto mapped = table->map(*mapping); !mapped) return mapped.error();
  if (record.method == AdoptionMethod::trigger) return table;
  if (record.method == AdoptionMethod::mark && table->column("sent") == nullptr)
    return adoption_refused("the adoption names no column to mark. Release it and adopt it again.");
  if (auto movable = table->check_movable(); !movable) return movable.error();
  return table;
}

Result<AdoptionPlan> plan_adoption(SagaStore& database, const SchemaNames& names,
                                   const AdoptionRequest& request, Deadline deadline) {
  return in_transaction<AdoptionPlan>(database, deadline, [&](SqlSession& session) {
    return plan_adoption_in(session, names, request);
  });
}

Result<std::vector<std::string>> plan_release(SagaStore& database, const SchemaNames& names,
                                              const std::string& table, Deadline deadline) {
  return in_transaction<std::vector<std::string>>(database, deadline, [&](SqlSession& session) {
    return plan_release_in(session, names, table);
  });
}

Result<void> apply_statements(SagaStore& database, const std::vector<std::string>& statements,
                              Deadline deadline) {
  return database.transact(deadline, [&](const SagaTransaction& open) -> Result<void> {
    for (const auto& statement : statements) {
      if (auto done = run_built(open.session(), "adoption", statement); !done) return done.error();
    }
    return {};
  });
}

Result<Diagnosis> examine_adoptions(SagaStore& database, Deadline deadline) {
  return in_transaction<Diagnosis>(database, deadline, examine_adoptions_in);
}

}  // namespace postrider::maintenance
