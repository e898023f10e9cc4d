#include "features/adoption/watch.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/try.hpp"
#include "base/utf8.hpp"
#include "base/words.hpp"
#include "features/adoption/preview.hpp"
#include "store/adoption/layouts.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

/// From this many rows on, `doctor` asks for an index on the column `sent`.
constexpr std::int64_t rows_worth_an_index = 10'000;

std::string adopt_command(const std::string& table, const std::string& more = "") {
  return fmt::format("`postrider migrate --adopt {}{}`", shell_word(table), more);
}

class TableWatch {
 public:
  TableWatch(Tables& tables, std::span<const ForwardingTrigger> triggers, bool thorough,
             TableHealth& health)
      : tables_(tables),
        triggers_(triggers),
        thorough_(thorough),
        health_(health),
        name_(health.record.table) {}

  Result<void> run() {
    auto done = examine();
    if (done) return {};
    if (is_refusal(done.error())) {
      report_change(done.error().message,
                    fmt::format("Correct that, and run {}.", adopt_command(name_)));
      return {};
    }
    if (done.error().code != ErrorCode::permission_denied) return done;
    report_blind_spot("this user may not read the table, or outbox_adoption_skips.",
                      "Grant it SELECT on the table, and run `postrider migrate --grants`.");
    return {};
  }

 private:
  [[nodiscard]] bool by_trigger() const { return health_.record.method == AdoptionMethod::trigger; }

  void report_change(std::string what, std::string fix) {
    health_.obstacle = {"adopted_table_changed",
                        FindingSeverity::error,
                        name_,
                        std::move(what),
                        by_trigger() ? "New rows may not become events, and inserts may fail."
                                     : "Its rows do not become events.",
                        std::move(fix)};
  }

  void report_blind_spot(std::string what, std::string fix) {
    health_.blind_spot = {"adoption_not_watched",
                          FindingSeverity::warning,
                          name_,
                          std::move(what),
                          "Postrider cannot tell whether its rows become events.",
                          std::move(fix)};
  }

  Result<void> examine() {
    auto table = AdoptedTable::read(tables_, name_);
    if (!table && is_refusal(table.error()) && table.error().code == ErrorCode::not_found)
      return examine_missing_table();
    if (!table) return table.error();
    const auto mapping = parse_mapping(health_.record.mapping);
    if (!mapping) return mapping.error();
    if (const auto lost = table->lost_fields(*mapping); !lost.empty()) {
      report_change(table->map(*mapping).error().message, advise_mapping(*table, *mapping, lost));
      return {};
    }
    if (auto mapped = table->map(*mapping); !mapped) return mapped;
    if (by_trigger()) return examine_trigger(*table);
    if (auto movable = table->check_movable(); !movable) return movable;
    return examine_rows(*table);
  }

  Result<void> examine_missing_table() {
    // MySQL and MariaDB list no table that the user has no privilege on.
    if (tables_.dialect() == SqlDialect::mariadb) {
      const auto probe = count_rows(tables_, fmt::format("`{}` WHERE false", name_));
      if (!probe && probe.error().code == ErrorCode::permission_denied) return probe.error();
    }
    const auto* moved = find_moved_trigger();
    report_change(
        fmt::format("there is no table {}.", name_),
        fmt::format("If it was renamed, run {}. If it is gone for good, run `postrider migrate "
                    "--release {}`.",
                    adopt_command(moved == nullptr ? "NEW_NAME" : moved->table,
                                  " --renamed-from " + shell_word(name_)),
                    shell_word(name_)));
    return {};
  }

  [[nodiscard]] const ForwardingTrigger* find_moved_trigger() const {
    const auto found = std::ranges::find_if(triggers_, [&](const auto& each) {
      return each.table != name_ && each.was_made_for(name_);
    });
    return found == triggers_.end() ? nullptr : &*found;
  }

  /// Proposes the columns that a first adoption would recognize in place of the lost ones.
  [[nodiscard]] std::string advise_mapping(const AdoptedTable& table, ColumnMapping mapping,
                                           const std::vector<std::string>& lost) const {
    for (const auto& field : lost)
      mapping.erase(field);
    const auto recognized = recognize_columns(table, mapping);
    ColumnMapping changes;
    for (const auto& field : lost)
      changes[field] = recognized.contains(field) ? recognized.at(field) : "COLUMN";
    return fmt::format(
        "Name the new column with {}. For one that was dropped, write nothing after "
        "the equals sign.",
        adopt_command(name_, " --map " + shell_word(mapping_text(changes))));
  }

  Result<void> examine_trigger(const AdoptedTable& table) {
    const auto* trigger = trigger_on(triggers_, name_);
    const auto* catch_up =
        table.has_time("created_at") ? " --with-rows --since TIME" : " --with-rows";
    if (trigger == nullptr) return examine_missing_trigger(catch_up);
    const auto enable =
        fmt::format("ALTER TABLE {} ENABLE ALWAYS TRIGGER {}", name_, trigger->name);
    if (trigger->state == "O") {
      health_.other_findings.push_back(
          {"adoption_skips_replicas", FindingSeverity::warning, name_,
           "the forwarding trigger does not fire where session_replication_role is replica.",
           "Rows from an import or a subscription do not become events.", enable});
    } else if (trigger->state == "N") {
      health_.obstacle = {
          "adoption_definer_missing",
          FindingSeverity::error,
          name_,
          "the account that created the forwarding trigger no longer exists.",
          "Every insert into the table fails.",
          fmt::format("Run {} as an account that will stay.", adopt_command(name_))};
    } else if (trigger->state != "A") {
      health_.obstacle = {
          "adoption_trigger_disabled",
          FindingSeverity::error,
          name_,
          "the forwarding trigger is disabled.",
          fmt::format(
              "New rows do not become events. {} enables it and sends those that it missed.",
              adopt_command(name_, catch_up)),
          enable};
    }
    if (trigger->is_outdated(table)) {
      health_.other_findings.push_back(
          {"adoption_trigger_outdated", FindingSeverity::warning, name_,
           "an earlier version of Postrider made the forwarding trigger.",
           "It may lose the order of an aggregate, misread a column, replace a row's id, or "
           "mishandle a restore or an "
           "insert with a conflict clause.",
           fmt::format("Run {}.", adopt_command(name_))});
    }
    if (auto examined = examine_numbering(); !examined) return examined;
    return examine_children(table, catch_up);
  }

  Result<void> examine_numbering() {
    if (tables_.dialect() != SqlDialect::postgres) return {};
    const auto repair = tables_.run("adoption_numbering_repair", {}, {SqlType::text});
    if (!repair) return repair.error();
    if (repair->rows.empty()) return {};
    health_.other_findings.push_back(
        {"adoption_refuses_replicas", FindingSeverity::warning, name_,
         "forwarded events get no number where session_replication_role is replica.",
         "Inserts from an import or a subscription fail.", string_in(repair->rows.front()[0])});
    return {};
  }

  Result<void> examine_children(const AdoptedTable& table, const std::string& catch_up) {
    if (table.dialect() != SqlDialect::postgres || health_.obstacle) return {};
    const auto found =
        tables_.run("adoption_unforwarded_children", {{":table", name_}}, {SqlType::text});
    if (!found) return found.error();
    if (found->rows.empty()) return {};
    const auto child = string_in(found->rows.front()[0]);
    auto mapping = table.mapping();
    // An aggregate has one name, and so one order, in all of these tables.
    if (table.has("aggregate_id"))
      mapping.emplace("aggregate_type", "const:" + short_table_name(name_));
    health_.obstacle = {
        "adoption_trigger_missing",
        FindingSeverity::error,
        name_,
        fmt::format("{} inherits from this table, and has no forwarding trigger.", child),
        "Rows that are written to it do not become events.",
        fmt::format("Run {}. To also send the rows that it missed, add{}.",
                    adopt_command(child, " --map " + shell_word(mapping_text(mapping))), catch_up)};
    return {};
  }

  Result<void> examine_missing_trigger(const std::string& catch_up) {
    const auto* moved = find_moved_trigger();
    if (moved == nullptr && tables_.dialect() == SqlDialect::mariadb) {
      const auto grants = run_built(tables_, "adoption_grants", "SHOW GRANTS", {}, {SqlType::text});
      if (!grants) return grants.error();
      const auto shows_triggers = [](const SqlRow& row) {
        const auto grant = string_in(row[0]);
        return grant.find("TRIGGER") != std::string::npos ||
               grant.find("ALL PRIVILEGES") != std::string::npos;
      };
      if (std::ranges::none_of(grants->rows, shows_triggers)) {
        report_blind_spot("this user may not see the table's triggers.",
                          "Run the command as a user with the privilege TRIGGER on the table.");
        return {};
      }
    }
    health_.obstacle = {
        "adoption_trigger_missing",
        FindingSeverity::error,
        name_,
        moved == nullptr ? "the forwarding trigger is missing."
                         : fmt::format("the table was replaced, and the forwarding trigger is now "
                                       "on {}.",
                                       moved->table),
        "New rows do not become events.",
        fmt::format("Run {}. To also send the rows that it missed, add{}.", adopt_command(name_),
                    catch_up)};
    return {};
  }

  Result<void> examine_rows(const AdoptedTable& table) {
    if (table.row_security() == RowSecurity::hides_rows) {
      health_.obstacle = {"adoption_row_security",
                          FindingSeverity::error,
                          name_,
                          "row level security may hide rows from this user.",
                          "A relay with this user does not send them.",
                          row_security_remedy(table)};
    }
    if (auto done = measure_backlog(table); !done) return done;
    if (auto done = examine_skipped_rows(table); !done) return done;
    if (!thorough_) return {};
    examine_method(table);
    if (auto done = examine_index(table); !done) return done;
    return examine_predecessors(table);
  }

  Result<void> measure_backlog(const AdoptedTable& table) {
    const RowSql row(table);
    const auto dialect = tables_.dialect();
    // A delayed row has waited only since it became due.
    const auto since = fmt::format("{2}(coalesce({0}, {1}), coalesce({1}, {0}))",
                                   row.seconds("created_at"), row.seconds("available_at"),
                                   dialect == SqlDialect::sqlite ? "max" : "greatest");
    const auto found = run_built(
        tables_, "adopted_backlog",
        fmt::format("SELECT count(*), CAST({}(({} - min({})) * 1000, 1e15) AS {}) FROM {} WHERE {}",
                    dialect == SqlDialect::sqlite ? "min" : "least", row.seconds_now(), since,
                    dialect == SqlDialect::mariadb ? "SIGNED" : "bigint", row.from(),
                    row.movable()),
        {}, {SqlType::integer, SqlType::integer});
    if (!found) return found.error();
    health_.waiting = std::get<std::int64_t>(found->rows.at(0)[0]);
    if (health_.waiting == 0) return {};
    const auto* age = std::get_if<std::int64_t>(&found->rows.at(0)[1]);
    // PostgreSQL's least() ignores NULL.
    if (age != nullptr && *age < 1'000'000'000'000'000) {
      health_.oldest_age = milliseconds(std::max<std::int64_t>(*age, 0));
      return {};
    }
    // These rows have no time. While a relay runs, it reports when it cannot move them.
    const auto attended = tables_.run("adoption_attended");
    if (!attended) return attended.error();
    if (attended->rows.empty() && !health_.obstacle) {
      health_.obstacle = {
          "adopted_rows_unattended",
          FindingSeverity::warning,
          name_,
          fmt::format("{} rows wait, and no relay has run for five minutes.", health_.waiting),
          "Its rows do not become events.",
          "Run `postrider relay --loop`."};
    }
    return {};
  }

  Result<void> examine_skipped_rows(const AdoptedTable& table) {
    const RowSql row(table);
    const auto set_aside = fmt::format(
        "{} INNER JOIN {} AS s ON s.table_name = {} AND s.row_key = {} WHERE {} AND s.problem IS "
        "NOT NULL",
        row.from(), skips_table, row.literal(name_), row.skip_key(), row.unsent());
    health_.set_aside = POSTRIDER_TRY(count_rows(tables_, set_aside));
    if (health_.set_aside == 0) return {};
    const auto example = POSTRIDER_TRY(run_built(
        tables_, "adopted_problem",
        fmt::format("SELECT {}, s.problem FROM {} LIMIT 1", row.printable("key"), set_aside), {},
        {SqlType::text, SqlType::text}));
    if (example.rows.empty()) return {};
    health_.invalid_rows = {
        "adopted_rows_invalid",
        FindingSeverity::error,
        name_,
        fmt::format("{} of its rows cannot become events, such as the one with the key {}: {}",
                    health_.set_aside, clean_text(string_in(example.rows[0][0]), 200),
                    string_in(example.rows[0][1])),
        "The relay leaves them unsent.",
        fmt::format("Delete them, or correct them and run {}.", adopt_command(name_))};
    return {};
  }

  /// Earlier versions adopted such tables without a warning.
  void examine_method(const AdoptedTable& table) {
    if (const auto* layout = find_layout(table); layout != nullptr && !layout->race.empty()) {
      health_.other_findings.push_back(
          {"adoption_may_miss_rows", FindingSeverity::warning, name_,
           fmt::format("the relay copies the rows of a table of {}.", layout->framework),
           std::string(layout->race),
           fmt::format("Run `postrider migrate --release {}`, and then {} with a time before "
                       "the release. Repeat any other --map.",
                       shell_word(name_),
                       adopt_command(name_, " --map sent= --with-rows --since TIME"))});
    }
    if (table.is_partitioned()) {
      health_.other_findings.push_back(
          {"adoption_partitioned", FindingSeverity::warning, name_,
           "the table is partitioned, and has no forwarding trigger.",
           "Dropping or detaching a partition loses the rows that the relay has not copied yet.",
           "Remove a partition only when it has no unsent rows. If rows never move between "
           "partitions, you can adopt the table with a trigger instead (--map sent=)."});
    }
    if (const auto problem = order_problem(table); problem && !table.scattering_column().empty()) {
      health_.other_findings.push_back(
          {"adoption_order_unknown", FindingSeverity::warning, name_,
           "no column records the order of its rows.", *problem,
           fmt::format("Add the counter, and run {}.", adopt_command(name_, " --map order=seq"))});
    }
  }

  Result<void> examine_index(const AdoptedTable& table) {
    const RowSql row(table);
    const auto statements = POSTRIDER_TRY(index_advice(tables_, table));
    if (statements.empty()) return {};
    const auto rows = count_rows(tables_, fmt::format("(SELECT 1 AS one FROM {} LIMIT {}) AS t",
                                                      row.table_name(), rows_worth_an_index));
    if (!rows) return rows.error();
    if (*rows < rows_worth_an_index) return {};
    health_.other_findings.push_back(
        {"adoption_index_missing", FindingSeverity::warning, name_,
         "no index has the unsent rows in their order.",
         "Each poll reads more rows than it sends, so the relay polls less often.",
         fmt::format("{}", fmt::join(statements, "; "))});
    return {};
  }

  /// The relay follows the table's name. After a swap, rows may be left in outbox_old or the like.
  Result<void> examine_predecessors(const AdoptedTable& table) {
    const auto similar = tables_.run("adoption_similar_tables",
                                     {{":name", short_table_name(name_)}}, {SqlType::text});
    if (!similar) return similar.error();
    const auto is_shared = [&](const auto& column) {
      return table.find_column(column.name) != nullptr;
    };
    for (const auto& each : similar->rows) {
      auto old = AdoptedTable::read(tables_, string_in(each[0]));
      if (!old || !std::ranges::all_of(old->columns(), is_shared) || !old->map(table.mapping())) {
        continue;
      }
      const RowSql before(*old, "o");
      const RowSql now(table);
      const auto left = count_rows(
          tables_, fmt::format("(SELECT 1 AS one FROM {} WHERE {} AND NOT EXISTS (SELECT 1 FROM {} "
                               "WHERE {} = {} AND {} = {}) LIMIT 1) AS l",
                               before.from(), before.unsent(), now.from(), now.value("key"),
                               before.value("key"), now.skip_key(), before.skip_key()));
      if (!left || *left == 0) continue;  // It is another's table if it cannot be read or compared.
      health_.other_findings.push_back(
          {"adopted_table_swapped", FindingSeverity::warning, name_,
           fmt::format("{} has the same columns, and unsent rows that this table lacks.",
                       old->name()),
           "If this table has replaced that one, the relay does not send those rows.",
           fmt::format(
               "To send them, run {}.",
               adopt_command(old->name(), fmt::format(" --with-rows{} --map {}",
                                                      health_.record.method == AdoptionMethod::mark
                                                          ? ""
                                                          : " --delete-rows",
                                                      shell_word(health_.record.mapping))))});
    }
    return {};
  }

  Tables& tables_;
  std::span<const ForwardingTrigger> triggers_;
  bool thorough_;
  TableHealth& health_;
  std::string name_;
};

}  // namespace

Result<std::vector<TableHealth>> watch_adopted_tables(Tables& tables, bool thorough) {
  const auto records = list_adoptions(tables);
  if (!records) return records.error();
  std::vector<TableHealth> all;
  // Only PostgreSQL has adoptions without a record.
  if (records->empty() && tables.dialect() != SqlDialect::postgres) return all;
  const auto triggers = list_forwarding_triggers(tables);
  if (!triggers) return triggers.error();
  for (auto& record : with_unrecorded(*records, *triggers)) {
    auto& health = all.emplace_back(TableHealth{std::move(record)});
    if (auto done = TableWatch(tables, *triggers, thorough, health).run(); !done) {
      health.obstacle = {"adopted_table_unreadable",
                         FindingSeverity::error,
                         health.record.table,
                         done.error().message,
                         "Its rows may not become events.",
                         "Look for a lock on the table, or a column whose type has changed."};
    }
  }
  return all;
}

Result<Diagnosis> examine_adoptions(Tables& tables) {
  const auto watched = watch_adopted_tables(tables, true);
  if (!watched) return watched.error();
  Diagnosis diagnosis;
  for (const auto& table : *watched) {
    diagnosis.facts.push_back(
        {"adopted " + table.record.table, table.record.method == AdoptionMethod::trigger
                                              ? "by trigger"
                                              : fmt::format("rows waiting: {}", table.waiting)});
    for (const auto& finding : {table.obstacle, table.invalid_rows, table.blind_spot}) {
      if (finding) diagnosis.findings.push_back(*finding);
    }
    diagnosis.findings.insert(diagnosis.findings.end(), table.other_findings.begin(),
                              table.other_findings.end());
  }
  return diagnosis;
}

}  // namespace postrider::adoption
