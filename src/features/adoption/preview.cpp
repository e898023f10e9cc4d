#include "features/adoption/preview.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.hpp"
#include "base/timestamp_text.hpp"
#include "base/try.hpp"
#include "base/utf8.hpp"
#include "core/failure/batch_isolator.hpp"
#include "features/adoption/framework_check.hpp"
#include "features/adoption/history_check.hpp"
#include "features/adoption/identity_check.hpp"
#include "runtime/adoption/row_event.hpp"
#include "store/adoption/layouts.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"

namespace postrider::adoption {
namespace {

/// PostgreSQL and SQLite keep writers out while a trigger's old rows are copied.
constexpr std::int64_t max_quickly_copied_rows = 50'000;

/// Tells whether the column that orders the rows has another value for each.
bool is_counted(const AdoptedTable& table) {
  const auto field = RowSql(table).order_field();
  const auto* column = table.column(field);
  return column != nullptr && column->kind != ColumnKind::time && field != "created_at";
}

std::string counter_advice(const AdoptedTable& table) {
  if (table.dialect() == SqlDialect::sqlite)
    return "Name a column that counts the rows with --map order=COLUMN.";
  const bool postgres = table.dialect() == SqlDialect::postgres;
  const auto* index = table.is_partitioned() ? ", ADD KEY (seq)" : " UNIQUE";
  return fmt::format(
      "A new counter numbers the existing rows in any order{}. Add a counter first: ALTER TABLE {} "
      "ADD seq {}.",
      postgres ? ", and writers need USAGE on its sequence" : "", RowSql(table).table_name(),
      postgres ? "bigserial" : fmt::format("BIGINT NOT NULL AUTO_INCREMENT{}", index));
}

/// docs/integrations/formats.md and the pages of the destinations list these headers.
bool is_name_of_a_format(std::string_view header) {
  const auto name = lower_case(header);
  for (const auto* prefix : {"ce_", "ce-", "cloudevents_", "nats-", "webhook-"}) {
    if (name.starts_with(prefix)) return true;
  }
  return header == "ID" || name == "content-type" || name == "idempotency-key";
}

class Previewer {
 public:
  Previewer(Tables& tables, const AdoptionRequest& request, const AdoptionPlan& plan)
      : tables_(tables), request_(request), plan_(plan), table_(plan.table), row_(plan.table) {}

  Result<AdoptionPreview> run() {
    POSTRIDER_TRY(check_zone_name());
    POSTRIDER_TRY(count());
    POSTRIDER_TRY(read_event());
    POSTRIDER_TRY(check_identity(tables_, plan_, preview_));
    POSTRIDER_TRY(check_history());
    POSTRIDER_TRY(check_lost_skips());
    POSTRIDER_TRY(check_framework(tables_, plan_, preview_));
    POSTRIDER_TRY(check_times());
    POSTRIDER_TRY(check_children());
    POSTRIDER_TRY(check_finishing());
    if (!by_trigger()) preview_.index_statements = POSTRIDER_TRY(index_advice(tables_, table_));
    POSTRIDER_TRY(check_release());
    check_partitions();
    check_unused_columns();
    check_header_names();
    check_enum_values();
    check_key();
    check_row_security();
    check_order();
    check_trigger();
    return std::move(preview_);
  }

 private:
  [[nodiscard]] bool by_trigger() const { return plan_.record.method == AdoptionMethod::trigger; }

  void object_once(std::string text) { preview_.object_once(plan_, std::move(text)); }

  Result<std::int64_t> count_where(const std::string& condition) {
    if (condition.empty()) return std::int64_t{0};
    return count_rows(tables_, fmt::format("{} WHERE {}", row_.from(), condition));
  }

  Result<void> count() {
    const auto sent = count_where(plan_.rows_to_send);
    if (!sent) return sent.error();
    const auto left = count_where(plan_.rows_left_alone);
    if (!left) return left.error();
    preview_.rows_to_send = *sent;
    preview_.rows_left_alone = *left;
    return {};
  }

  Result<void> read_event() {
    const bool is_next = preview_.rows_to_send > 0;
    if (is_next && table_.is_on_mysql()) {
      const auto set = run_built(tables_, "adopted_sort", std::string(mysql_large_sort));
      if (!set) return set.error();
    }
    auto rows =
        is_next ? fmt::format("WHERE {} ORDER BY {}", plan_.rows_to_send, row_.order()) : "";
    if (!is_next && table_.has("filter")) rows = "WHERE " + row_.unsent();
    auto found = run_built(
        tables_, "adopted_preview",
        fmt::format("SELECT {} FROM {} {} LIMIT 1", event_columns(table_, true), row_.from(), rows),
        {}, event_column_types());
    // A trigger that copies no old row needs no privilege to read the table.
    if (!found && !is_next && found.error().code == ErrorCode::permission_denied) return {};
    if (!found && core::failure_cause(found.error()) != core::FailureCause::item)
      return found.error();
    if (found && found->rows.empty()) return {};
    auto event = found ? event_of_row(table_, std::move(found->rows.front())) : found.error();
    if (!event) {
      object_once(fmt::format("{} is not a valid event: {} {} If a column is wrong, use --map.",
                              is_next ? "The next row" : "A row of the table",
                              event.error().message,
                              by_trigger() ? "The insert of such a row may fail."
                                           : "The relay sets such a row aside."));
      return {};
    }
    return check_large_object(preview_.example.emplace(std::move(event).value()).event.payload);
  }

  // Hibernate writes a @Lob field as a large object even if its column has the type text.
  Result<void> check_large_object(const std::string& payload) {
    if (table_.dialect() != SqlDialect::postgres || table_.column("payload") == nullptr ||
        payload.size() < 5 || payload.size() > 10 ||
        payload.find_first_not_of("0123456789") != std::string::npos) {
      return {};
    }
    const auto found = count_rows(
        tables_, "pg_catalog.pg_largeobject_metadata WHERE CAST(oid AS bigint) = " + payload);
    if (!found) return found.error();
    if (*found == 0) return {};
    object_once("The " + large_object_problem(table_));
    return {};
  }

  Result<std::int64_t> count_earlier_skips() {
    if (!plan_.earlier || by_trigger()) return std::int64_t{0};
    return count_rows(tables_, fmt::format("{} WHERE table_name = {} AND problem IS NULL",
                                           skips_table, row_.literal(plan_.earlier->table)));
  }

  Result<void> check_history() {
    const auto given = POSTRIDER_TRY(parse_mapping(request_.mapping));
    const bool has_chosen = request_.with_rows.has_value() || given.contains("sent");
    if (!plan_.with_rows && !plan_.earlier && !has_chosen) {
      const auto waiting = POSTRIDER_TRY(find_waiting_rows(tables_, plan_));
      if (waiting) preview_.concerns.push_back(*waiting);
    }
    if (!plan_.with_rows || preview_.rows_to_send == 0) return {};
    const auto skipped = count_earlier_skips();
    if (!skipped) return skipped.error();
    if (plan_.earlier && !by_trigger() && *skipped == 0) return {};
    const auto sign = find_sent_history(tables_, request_, plan_, preview_.rows_to_send);
    if (!sign) return sign.error();
    if (*sign) preview_.concerns.push_back(**sign);
    return {};
  }

  /// A release forgets which rows were left alone. This user may lack the audit log that shows it.
  Result<void> check_release() {
    if (!plan_.is_migrated || plan_.earlier || request_.with_rows.has_value() || request_.since)
      return {};
    const auto found =
        tables_.run("adoption_last_release", {{":object", plan_.record.table}}, {SqlType::time});
    if (!found || found->rows.empty()) return {};
    const auto released_at = std::get<Timestamp>(found->rows.front()[0]);
    const auto time = timestamp_text(released_at);
    if (plan_.with_rows) {
      const bool has_time = table_.has_time("created_at");
      const auto older = POSTRIDER_TRY(count_where(
          plan_.rows_to_send + (has_time ? " AND " + row_.created_before(released_at) : "")));
      if (older == 0) return {};
      preview_.concerns.push_back(fmt::format(
          "This table was released at {}, and its earlier adoption may have left {} of the unsent "
          "rows alone. Add --with-rows to send all, or {}.",
          time, older, has_time ? "--since " + time : "--without-rows"));
      return {};
    }
    // The gap may be intended, so nothing is refused.
    preview_.notes.push_back(fmt::format(
        "This table was released at {}, and the rows written since then are not sent. To send "
        "them, add --with-rows{}.",
        time,
        table_.has_time("created_at") ? " --since " + time : ", which also sends older rows"));
    return {};
  }

  /// The rows that are left alone are known by key and time, so another column may not find them.
  Result<void> check_lost_skips() {
    if (plan_.with_rows || plan_.earlier == plan_.record) return {};
    const auto skipped = count_earlier_skips();
    if (!skipped) return skipped.error();
    if (*skipped == 0 || preview_.rows_to_send == 0) return {};
    const auto unsent = count_where(row_.unsent());
    if (!unsent) return unsent.error();
    if (*unsent > preview_.rows_to_send) return {};
    preview_.concerns.push_back(fmt::format(
        "None of the {} rows that the relay has left alone is recognized with these columns, so "
        "those that are still unsent would be sent. Mark or delete them first.",
        *skipped));
    return {};
  }

  // MySQL answers NULL for a zone that it does not know, which would make every row due at once.
  Result<void> check_zone_name() {
    const auto zone = table_.setting("time_zone");
    if (zone.empty() || utc_offset_of(zone)) return {};
    const auto known = count_rows(
        tables_,
        fmt::format(table_.dialect() == SqlDialect::postgres
                        ? fmt::runtime("pg_catalog.pg_timezone_names WHERE name = {0}")
                        : fmt::runtime("DUAL WHERE convert_tz(now(), {0}, {0}) IS NOT NULL"),
                    row_.literal(zone)));
    if (!known) return known.error();
    if (*known > 0) return {};
    return adoption_refused(fmt::format(
        "the database does not know the time zone {}. Correct the name, load the server's time "
        "zone tables, or write an offset such as +09:00.",
        zone));
  }

  Result<void> check_times() {
    if (table_.has("available_at") && !table_.has_time("available_at")) {
      object_once(fmt::format(
          "The column {} cannot be read as a time, so rows would be sent before they are due. "
          "Change its type, or ignore it with --map available_at=.",
          table_.setting("available_at")));
    }
    std::vector<std::string> local;
    for (const auto* field : {"created_at", "available_at", "sent"}) {
      const auto* column = table_.column(field);
      if (column != nullptr && column->kind == ColumnKind::time && !column->has_zone)
        local.push_back(column->name);
    }
    if (local.empty() || table_.has("time_zone") || plan_.earlier) return {};
    constexpr std::string_view remedy =
        "If the application writes local times, add --map time_zone=ZONE.";
    Result<std::int64_t> ahead = std::int64_t{0};
    if (table_.has_time("created_at") && table_.has("available_at")) {
      ahead = count_where(
          fmt::format("{} > {} + 1800", row_.seconds("created_at"), row_.seconds_now()));
    }
    if (!ahead) return ahead.error();
    if (*ahead > 0) {
      preview_.concerns.push_back(fmt::format(
          "Read as UTC, {} rows were written in the future, so rows would be sent late. {}", *ahead,
          remedy));
    } else {
      preview_.notes.push_back(
          fmt::format("Times without a zone are UTC: {}. {}", fmt::join(local, ", "), remedy));
    }
    return {};
  }

  Result<void> check_children() {
    if (table_.dialect() != SqlDialect::postgres || !by_trigger()) return {};
    const auto found =
        tables_.run("adoption_unforwarded_children", {{":table", table_.name()}}, {SqlType::text});
    if (!found) return found.error();
    if (found->rows.empty()) return {};
    object_once(fmt::format(
        "{} inherits from this table and does not get its trigger, so rows that are written to it "
        "would not be sent. Adopt each such table too, or let the relay copy the rows with "
        "--delete-rows or --map sent=COLUMN.",
        string_in(found->rows.front()[0])));
    return {};
  }

  // PostgreSQL moves a row by deleting and inserting it, which fires the trigger. The columns that
  // make up the event are taken to be constant.
  void check_partitions() {
    if (!by_trigger()) return;
    for (const auto& name : table_.partition_columns()) {
      if (maps_column(table_.mapping(), name)) continue;
      object_once(fmt::format(
          "The table is partitioned by {0}. An update that moves a row to another partition sends "
          "it again, or fails if the row has a UUID. If {0} ever changes, let the relay copy the "
          "rows with --delete-rows or --map sent=COLUMN.",
          name));
    }
  }

  void check_unused_columns() {
    if (plan_.earlier || find_layout(table_) != nullptr) return;
    std::vector<std::string> unused;
    for (const auto& each : table_.columns()) {
      if (!table_.uses(each)) unused.push_back(each.name);
    }
    if (unused.empty()) return;
    preview_.notes.push_back(fmt::format(
        "These columns are not sent: {}. To send one as a header, add --map header.NAME=COLUMN.",
        fmt::join(unused, ", ")));
  }

  void check_header_names() {
    for (const auto& field : table_.header_fields()) {
      const auto name = header_name_in(field);
      if (!is_name_of_a_format(name)) continue;
      preview_.notes.push_back(
          fmt::format("Some formats and destinations write the header {} themselves, and then do "
                      "not send your value under that name. {}",
                      name,
                      lower_case(name) == "content-type" ? "Use --map content_type=COLUMN instead."
                                                         : "Choose another name."));
    }
  }

  /// Lets PostgreSQL plan the statement that marks or deletes rows, without running it.
  Result<void> check_finishing() {
    if (table_.dialect() != SqlDialect::postgres || by_trigger()) return {};
    const bool marks = plan_.record.method == AdoptionMethod::mark;
    const auto planned =
        run_built(tables_, "adopted_rehearsal",
                  marks ? fmt::format("EXPLAIN UPDATE {} SET {}", row_.from(), row_.mark_as_sent())
                        : "EXPLAIN DELETE FROM " + row_.from(),
                  {}, {SqlType::text});
    // The relay may have other privileges than this user.
    if (planned || planned.error().code == ErrorCode::permission_denied) return {};
    const auto& code = planned.error().native_code;
    const bool lacks_identity = code == "55000";
    if (!lacks_identity && !code.starts_with("22") && !code.starts_with("42"))
      return planned.error();
    preview_.concerns.push_back(fmt::format(
        "The relay could not {} rows, so it would send none. {}", marks ? "mark" : "delete",
        lacks_identity ? "A table in a publication needs a primary key or a REPLICA IDENTITY."
                       : "Check that the column `sent` can be updated and accepts `sent_value`."));
    return {};
  }

  // MySQL and MariaDB compare an ENUM with any string, and refuse it only when a row is marked.
  void check_enum_values() {
    if (table_.dialect() != SqlDialect::mariadb) return;
    for (const auto& [setting, field] :
         {std::pair{"unsent_value", "sent"}, {"sent_value", "sent"}, {"filter_value", "filter"}}) {
      const auto* column = table_.column(field);
      const auto value = table_.setting(setting);
      if (column == nullptr || value.empty() || !column->type.starts_with("enum(") ||
          lower_case(column->type).find("'" + lower_case(value) + "'") != std::string::npos) {
        continue;
      }
      preview_.concerns.push_back(fmt::format(
          "The column {} is {}, which lacks {}, so no row would be sent. Correct --map {}=VALUE.",
          column->name, clean_text(column->type, 200), value, setting));
    }
  }

  /// A part of a composite key may repeat, unless the database counts it or it holds UUIDs.
  void check_key() {
    if (by_trigger()) return;
    const auto& key = *table_.column("key");
    const auto type = lower_case(key.type);
    if (key.unique || key.counter || type == "uuid" || type == "binary(16)" ||
        type.ends_with("(32)") || type.ends_with("(36)")) {
      return;
    }
    object_once(fmt::format(
        "The column {} is not unique by itself, and the relay sets unsent rows with the same value "
        "aside. Add a counter column, and name it with --map key=COLUMN.",
        key.name));
  }

  void check_row_security() {
    const auto security = table_.row_security();
    if (security == RowSecurity::off || (by_trigger() && plan_.rows_to_send.empty())) return;
    if (security == RowSecurity::hides_rows ||
        (security == RowSecurity::read_only && !by_trigger())) {
      preview_.concerns.push_back(
          "Row level security may keep rows from this user, and they would not be sent. " +
          row_security_remedy(table_));
    } else if (!by_trigger()) {
      preview_.notes.emplace_back(
          "The table has row level security. The relay's role needs BYPASSRLS, or a policy with "
          "USING (true).");
    }
  }

  [[nodiscard]] std::string trigger_order() const {
    if (table_.dialect() != SqlDialect::postgres)
      return "The rows of one aggregate are sent in the order of their commits.";
    return "The rows of one aggregate are sent in the order of their commits, unless the insert "
           "mode is direct.";
  }

  void check_order() {
    if (!table_.has("aggregate_id")) {
      preview_.order =
          "Rows are delivered in any order, because no column names their aggregate. Add --map "
          "aggregate_id=COLUMN if that matters.";
      return;
    }
    const auto* column = table_.column(row_.order_field());
    std::string sorting = "in the order of writing";
    if (column != nullptr) sorting = "in the order of " + column->name;
    if (!is_counted(table_) && !table_.has_storage_order()) {
      sorting = column == nullptr ? "in any order"
                                  : sorting + ", and in any order where that column is equal";
    }
    preview_.order = by_trigger() ? trigger_order()
                                  : fmt::format(
                                        "The rows of one aggregate are sent {}, as long as "
                                        "their transactions do not overlap.",
                                        sorting);
    if (by_trigger() && preview_.rows_to_send < 2) return;
    if (by_trigger()) preview_.order += fmt::format(" Existing rows are sent {}.", sorting);
    if (auto problem = order_problem(table_)) object_once(std::move(*problem));
  }

  void check_trigger() {
    if (!plan_.trigger_taken_from.empty()) {
      preview_.notes.push_back(
          fmt::format("The trigger is taken from {}, whose new rows no longer become events.",
                      plan_.trigger_taken_from));
    }
    if (by_trigger() && table_.has("aggregate_id") && table_.dialect() != SqlDialect::sqlite) {
      preview_.notes.emplace_back(
          "The trigger locks the aggregate, so every writer must change its own rows before it "
          "inserts here, or two can deadlock. With Hibernate, flush first.");
    }
    if (!by_trigger() || preview_.rows_to_send == 0) return;
    if (table_.dialect() == SqlDialect::mariadb) {
      preview_.notes.emplace_back(
          "Pause the writers while existing rows are copied. A row that is written meanwhile may "
          "overtake them, or be sent twice.");
    } else if (preview_.rows_to_send > max_quickly_copied_rows) {
      preview_.concerns.push_back(
          fmt::format("The application cannot write to the table while {} rows are copied. Copy "
                      "fewer with --since TIME, or choose a quiet moment.",
                      preview_.rows_to_send));
    }
  }

  Tables& tables_;
  const AdoptionRequest& request_;
  const AdoptionPlan& plan_;
  const AdoptedTable& table_;
  RowSql row_;
  AdoptionPreview preview_;
};

}  // namespace

void AdoptionPreview::object_once(const AdoptionPlan& plan, std::string text) {
  (plan.earlier ? notes : concerns).push_back(std::move(text));
}

std::optional<std::string> order_problem(const AdoptedTable& table) {
  if (!table.has("aggregate_id")) return std::nullopt;
  if (const auto* key = table.column("key");
      RowSql(table).order_field() == "key" && !key->counter) {
    return fmt::format(
        "The key {0} may come from blocks of numbers, so the events of one aggregate could change "
        "places. If it always ascends, add --map order={0}. {1}",
        key->name, counter_advice(table));
  }
  if (is_counted(table) || table.has_storage_order()) return std::nullopt;
  const auto scattering = table.scattering_column();
  return fmt::format(
      "{}, so the events of one aggregate could change places. {}",
      scattering.empty()
          ? "Nothing in the table records the order of rows that are written at the same time"
          : fmt::format("The table is partitioned by {}, and nothing records the order of rows "
                        "that one statement writes to different partitions",
                        scattering),
      counter_advice(table));
}

Result<AdoptionPreview> preview_adoption(Tables& tables, const AdoptionRequest& request,
                                         const AdoptionPlan& plan) {
  return Previewer(tables, request, plan).run();
}

}  // namespace postrider::adoption
