#include "store/adoption/trigger.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/digest.hpp"
#include "store/adoption/layouts.hpp"
#include "store/adoption/row_sql.hpp"
#include "store/adoption/statements.hpp"
#include "values/row_id_header.hpp"

namespace postrider::adoption {
namespace {

/// The name of the trigger, or on PostgreSQL of its function. A table's name could be too long.
std::string own_routine(const std::string& table) {
  const auto hash = md5({table});
  return fmt::format("postrider_forward_{:02x}{:02x}{:02x}{:02x}", hash[0], hash[1], hash[2],
                     hash[3]);
}

bool has_binary_payload(const AdoptedTable& table) {
  const auto* payload = table.column("payload");
  return table.has_large_objects() || (payload != nullptr && payload->kind == ColumnKind::bytes);
}

bool shares_function(const AdoptedTable& table) {
  const auto is_binary = [&](const char* field) {
    return table.column(field)->kind == ColumnKind::bytes;
  };
  auto forwarded = table.mapping();
  for (const auto* unused : {"key", "created_at", "order", "time_zone"})
    forwarded.erase(unused);
  return table.dialect() == SqlDialect::postgres && mapping_text(forwarded) == debezium_mapping &&
         !table.has_large_objects() &&
         std::ranges::none_of(std::vector{"id", "type", "aggregate_type", "aggregate_id"},
                              is_binary);
}

std::string routine_of(const AdoptedTable& table) {
  if (!shares_function(table)) return own_routine(table.name());
  return has_binary_payload(table) ? "outbox_forward_bytea" : "outbox_forward_text";
}

/// The row's id if it is a UUID, and otherwise `fallback`.
std::string forwarded_id(const AdoptedTable& table, const RowSql& row, std::string_view fallback) {
  const auto digits = fmt::format("lower(replace({}, '-', ''))", row.printable("id"));
  if (table.dialect() == SqlDialect::postgres) {
    return fmt::format("CASE WHEN {0} ~ '^[0-9a-f]{{32}}$' THEN CAST({0} AS uuid) ELSE {1} END",
                       digits, fallback);
  }
  if (table.dialect() == SqlDialect::mariadb) {
    return fmt::format(
        "CASE WHEN {0} REGEXP '^[0-9a-f]{{32}}$' THEN insert(insert(insert(insert({0}, 21, 0, "
        "'-'), 17, 0, '-'), 13, 0, '-'), 9, 0, '-') ELSE {1} END",
        digits, fallback);
  }
  return fmt::format(
      "coalesce((SELECT printf('%s-%s-%s-%s-%s', substr(d, 1, 8), substr(d, 9, 4), substr(d, 13, "
      "4), "
      "substr(d, 17, 4), substr(d, 21)) FROM (SELECT {} AS d) "
      "WHERE length(d) = 32 AND d NOT GLOB '*[^0-9a-f]*'), {})",
      digits, fallback);
}

/// SQLite gets a UUID of version 7. Given NULL, the trigger on `outbox_events` would make one too,
/// but the insert would then count as having changed no row.
std::string_view new_event_id(SqlDialect dialect) {
  if (dialect == SqlDialect::postgres) return "gen_random_uuid()";
  if (dialect == SqlDialect::mariadb) return "concat(uuid())";
  return "printf('%08x-%04x-7%03x-%04x-%012x', "
         "CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER) >> 16, "
         "CAST((julianday('now') - 2440587.5) * 86400000 AS INTEGER) & 65535, "
         "random() & 4095, 32768 + (random() & 16383), random() & 281474976710655)";
}

/// The SQL that converts seconds since 1970 to the type of `available_at` contains this word.
std::string_view time_conversion_word(SqlDialect dialect) {
  if (dialect == SqlDialect::postgres) return "to_timestamp";
  return dialect == SqlDialect::mariadb ? "timestampadd" : "unixepoch";
}

std::string forwarded_time(const AdoptedTable& table, const RowSql& row) {
  if (!table.has_time("available_at")) return "NULL";
  const auto seconds = row.seconds("available_at");
  if (table.dialect() == SqlDialect::postgres) return fmt::format("to_timestamp({})", seconds);
  if (table.dialect() == SqlDialect::sqlite)
    return fmt::format("strftime('%Y-%m-%dT%H:%M:%f000Z', {}, 'unixepoch')", seconds);
  return fmt::format(
      "timestampadd(MICROSECOND, round({} * 1000000), CAST('1970-01-01' AS DATETIME(6)))", seconds);
}

std::string aggregate_id_of(const RowSql& row) {
  return fmt::format("nullif({}, '')", row.printable("aggregate_id"));
}

std::string aggregate_type_of(const AdoptedTable& table, const RowSql& row, bool in_trigger) {
  return fmt::format("coalesce(nullif({}, ''), {})", row.text("aggregate_type"),
                     in_trigger && shares_function(table)
                         ? "CAST(TG_TABLE_NAME AS text)"
                         : row.literal(short_table_name(table.name())));
}

/// On MySQL and MariaDB, the id of the last event that a table with listeners has forwarded.
constexpr std::string_view remembered_event_id =
    "CAST(@postrider_event AS CHAR CHARACTER SET ascii) COLLATE ascii_bin";

std::string forwarding_insert(const AdoptedTable& table, bool in_trigger) {
  const RowSql row(table, in_trigger ? "NEW" : "t");
  const auto id = in_trigger && table.has("listener") && table.dialect() == SqlDialect::mariadb
                      ? std::string(remembered_event_id)
                      : forwarded_id(table, row, new_event_id(table.dialect()));
  return fmt::format(
      "INSERT INTO {{schema}}{{prefix}}outbox_events\n"
      "  (id, aggregate_type, aggregate_id, type, {0}, content_type, headers, available_at)\n"
      "SELECT\n  {1},\n"
      "  CASE WHEN {2} IS NOT NULL THEN {3} END,\n"
      "  {2},\n  {4},\n  {5},\n  coalesce(nullif({6}, ''), '{7}'),\n"
      "  {8},\n  {9}",
      has_binary_payload(table) ? "payload_bytes" : "payload", id, aggregate_id_of(row),
      aggregate_type_of(table, row, in_trigger), row.text("type"), row.text("payload"),
      row.text("content_type"), table.default_content_type(), null_if_no_headers(row.headers()),
      forwarded_time(table, row));
}

/// MySQL may have no trigger on `outbox_events`, so this one takes the lock that the clients take.
/// It is a statement of its own, because an INSERT draws its number before it waits.
std::string mysql_aggregate_lock(const AdoptedTable& table) {
  const RowSql row(table, "NEW");
  return fmt::format(
      "IF {0} IS NOT NULL THEN\n"
      "  INSERT INTO {{prefix}}outbox_aggregates (aggregate_hash)\n"
      "  VALUES (unhex(left(sha2(concat({1}, '/', {0}), 256), 32)))\n"
      "  ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash;\nEND IF;\n",
      aggregate_id_of(row), aggregate_type_of(table, row, true));
}

/// Spring Modulith writes an event once for each of its listeners, in consecutive rows. The session
/// remembers the hash of the last row's content, followed by those of its listeners so far.
/// A row is a copy if it has that content and another listener. So `statements` also run for an
/// equal event that is published again, because its first listener is on the list.
std::string unless_copy_for_listener(const AdoptedTable& table, const std::string& statements) {
  const RowSql row(table, "NEW");
  const auto content = fmt::format("concat_ws('/', {}, {}, {})", row.literal(table.name()),
                                   row.text("type"), row.text("payload"));
  const auto listener = fmt::format("concat_ws('/', {})", row.text("listener"));
  if (table.dialect() == SqlDialect::postgres) {
    return fmt::format(
        "DECLARE\n  content text DEFAULT md5({0});\n  listener text DEFAULT md5({1});\n"
        "  seen text DEFAULT current_setting('postrider.listeners', true);\nBEGIN\n"
        "IF starts_with(seen, content) AND strpos(seen, listener) = 0 THEN\n"
        "PERFORM set_config('postrider.listeners', seen || listener, true);\nELSE\n"
        "PERFORM set_config('postrider.listeners', content || listener, true);\n"
        "{2}END IF;\nEND;\n",
        content, listener, statements);
  }
  // These variables outlive the transaction. So they expire, and count only while the event that
  // they describe has not been rolled back. Looking for it takes a lock, which is why that comes
  // last. MySQL guesses the character set of a variable that is not set yet, so the hashes are
  // digits and are compared as bytes.
  return fmt::format(
      "SET @postrider_content = sha2({content}, 256), @postrider_listener = sha2({listener}, 256);"
      "\nSET @postrider_is_copy = locate({content_hash}, {seen}) = 1\n"
      "  AND locate({listener_hash}, {seen}) = 0 AND unix_timestamp() < @postrider_seen_until;\n"
      "IF @postrider_is_copy THEN\n"
      "SET @postrider_is_copy = EXISTS (\n"
      "  SELECT 1 FROM {{prefix}}outbox_events AS e WHERE e.id = {event});\nEND IF;\n"
      "IF @postrider_is_copy THEN\n"
      "SET @postrider_seen = concat({seen}, {listener_hash});\nELSE\n"
      "SET @postrider_seen = concat({content_hash}, {listener_hash}), @postrider_event = {id};\n"
      "{statements}END IF;\n"
      "SET @postrider_seen_until = unix_timestamp(sysdate()) + 10;\n",
      fmt::arg("event", remembered_event_id),
      fmt::arg("id", forwarded_id(table, row, new_event_id(table.dialect()))),
      fmt::arg("content", content), fmt::arg("listener", listener),
      fmt::arg("content_hash", "CAST(@postrider_content AS BINARY)"),
      fmt::arg("listener_hash", "CAST(@postrider_listener AS BINARY)"),
      fmt::arg("seen", "CAST(@postrider_seen AS BINARY)"), fmt::arg("statements", statements));
}

/// A data-only dump has the events of its rows already. Forwarding the rows would send them again,
/// and take the numbers of the dump's events, so that none of those is restored. The settings and
/// the statement are those of pg_dump. They are only a sign, so rows are refused and never skipped.
constexpr std::string_view postgres_restore_guard =
    "IF current_setting('check_function_bodies') = 'off' THEN\n"
    "  IF current_setting('row_security') = 'off' AND strpos(current_query(), 'FROM stdin') > 0\n"
    "    AND current_setting('postrider.import', true) IS DISTINCT FROM 'on' THEN\n"
    "    RAISE EXCEPTION 'the rows of a dump would be sent again as new events'\n"
    "    USING HINT = 'Run postrider migrate --release on this table, load the dump, and adopt the "
    "table again. To send these rows, SET postrider.import = on first.';\n"
    "  END IF;\n"
    "END IF;\n";

/// The conflict clause of the application's statement also governs the trigger's. OR REPLACE would
/// delete a stored event with the row's id, and OR IGNORE would keep a row that has no event.
std::string sqlite_trigger_body(const AdoptedTable& table) {
  const auto wanted = RowSql(table, "NEW").unsent();
  return fmt::format(
      "BEGIN\n"
      "SELECT RAISE(ABORT, 'outbox_events already has an event with the id of this row')\n"
      "FROM {{prefix}}outbox_events AS e WHERE e.id = {0} AND {1};\n"
      "{2}\nWHERE {1};\n"
      "SELECT RAISE(ABORT, 'this row is not a valid event. Insert it without OR IGNORE to see why')"
      "\nWHERE changes() = 0 AND {1};\nEND",
      forwarded_id(table, RowSql(table, "NEW"), "NULL"), wanted, forwarding_insert(table, true));
}

std::string trigger_body(const AdoptedTable& table) {
  if (table.dialect() == SqlDialect::sqlite) return sqlite_trigger_body(table);
  auto body = forwarding_insert(table, true);
  const auto wanted = RowSql(table, "NEW").unsent();
  const bool filtered = table.has("filter");
  const bool locks = table.is_on_mysql() && table.has("aggregate_id");
  const bool merges = table.has("listener");
  if (table.dialect() == SqlDialect::mariadb && !locks && !filtered && !merges) return body;
  body = (locks ? mysql_aggregate_lock(table) : "") + body + ";\n";
  if (merges) body = unless_copy_for_listener(table, body);
  if (filtered) body = fmt::format("IF {} THEN\n{}END IF;\n", wanted, body);
  if (table.dialect() == SqlDialect::postgres)
    return fmt::format("BEGIN\n{}{}RETURN NULL;\nEND", postgres_restore_guard, body);
  return fmt::format("BEGIN\n{}END", body);
}

// Every writer queues behind the lock that CREATE TRIGGER waits for, so that wait is short.
constexpr std::string_view postgres_lock_timeout = "SET LOCAL lock_timeout = '2s'";

std::string drop_postgres_trigger(const std::string& table) {
  return "DROP TRIGGER IF EXISTS {prefix}postrider_forward ON " + escaped_postgres_name(table);
}

// With SECURITY DEFINER, the application's role needs no new privilege. The first lock only proves
// that Postrider's table is there.
std::vector<std::string> install_on_postgres(const AdoptedTable& table,
                                             std::span<const ForwardingTrigger> existing) {
  const auto routine = routine_of(table);
  const auto* present = trigger_on(existing, table.name());
  const bool keeps_trigger = present != nullptr && present->routine.ends_with(routine);
  std::vector<std::string> statements{
      std::string(postgres_lock_timeout),
      "LOCK TABLE {schema}{prefix}outbox_events IN ACCESS SHARE MODE"};
  for (const auto& each : existing) {
    if (&each == present ? !keeps_trigger : each.was_made_for(table.name()))
      statements.push_back(drop_postgres_trigger(each.table));
  }
  const auto function = fmt::format("{{schema}}{{prefix}}{}()", routine);
  statements.push_back(
      fmt::format("CREATE OR REPLACE FUNCTION {} RETURNS trigger LANGUAGE plpgsql\n"
                  "SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$\n{}\n$$",
                  function, trigger_body(table)));
  statements.push_back(fmt::format("REVOKE ALL ON FUNCTION {} FROM PUBLIC", function));
  statements.emplace_back(
      "DO $$ BEGIN PERFORM {schema}{prefix}postrider_revoke_api_privileges(NULL); END $$");
  if (!keeps_trigger) {
    statements.push_back(
        fmt::format("CREATE TRIGGER {{prefix}}postrider_forward AFTER INSERT ON {}\n"
                    "FOR EACH ROW EXECUTE FUNCTION {}",
                    RowSql(table).table_name(), function));
  }
  if (!keeps_trigger || present->state != "A")
    statements.push_back(enable_forwarding(table.name()));
  return statements;
}

}  // namespace

bool ForwardingTrigger::was_made_for(const std::string& table_name) const {
  return routine.ends_with(own_routine(table_name));
}

bool ForwardingTrigger::needs_no_record() const {
  return routine.ends_with("outbox_forward_text") || routine.ends_with("outbox_forward_bytea");
}

bool ForwardingTrigger::is_outdated(const AdoptedTable& adopted) const {
  const auto lacks = [&](std::string_view word) {
    return !body.empty() && body.find(word) == std::string::npos;
  };
  return (adopted.is_on_mysql() && adopted.has("aggregate_id") && lacks("outbox_aggregates")) ||
         (adopted.has_time("available_at") && lacks(time_conversion_word(adopted.dialect()))) ||
         (adopted.has_large_objects() && lacks("lo_get")) ||
         (adopted.has(row_id_field) && lacks(row_id_header)) ||
         (has_binary_payload(adopted) && lacks("payload_bytes")) ||
         (adopted.dialect() == SqlDialect::postgres && lacks("postrider.import")) ||
         (adopted.dialect() == SqlDialect::postgres && !lacks("->>") && lacks("u005c")) ||
         (adopted.dialect() == SqlDialect::sqlite && lacks("changes()"));
}

Result<std::vector<ForwardingTrigger>> list_forwarding_triggers(Tables& tables) {
  const auto found = tables.run("adoption_triggers", {}, std::vector(5, SqlType::text));
  if (!found) return found.error();
  std::vector<ForwardingTrigger> triggers;
  for (const auto& row : found->rows) {
    triggers.push_back({string_in(row[0]), string_in(row[1]), string_in(row[2]), string_in(row[3]),
                        string_in(row[4])});
  }
  return triggers;
}

const ForwardingTrigger* trigger_on(std::span<const ForwardingTrigger> triggers,
                                    const std::string& table) {
  const auto found = std::ranges::find(triggers, table, &ForwardingTrigger::table);
  return found == triggers.end() ? nullptr : &*found;
}

std::vector<std::string> install_forwarding(const AdoptedTable& table,
                                            std::span<const ForwardingTrigger> existing) {
  if (table.dialect() == SqlDialect::postgres) return install_on_postgres(table, existing);
  const RowSql row(table);
  const auto* present = trigger_on(existing, table.name());
  // MySQL and MariaDB commit each of these statements, so only a lock closes the gap between them.
  const bool locks = present != nullptr && table.dialect() == SqlDialect::mariadb;
  std::vector<std::string> statements;
  for (const auto& each : existing) {
    if (&each != present && each.was_made_for(table.name()))
      statements.push_back("DROP TRIGGER IF EXISTS " + row.quoted(each.name));
  }
  if (locks) statements.push_back(fmt::format("LOCK TABLES {} WRITE", row.table_name()));
  if (present != nullptr)
    statements.push_back("DROP TRIGGER IF EXISTS " + row.quoted(present->name));
  statements.push_back(
      fmt::format("CREATE TRIGGER {{prefix}}{} AFTER INSERT ON {} FOR EACH ROW\n{}",
                  routine_of(table), row.table_name(), trigger_body(table)));
  if (locks) statements.emplace_back("UNLOCK TABLES");
  return statements;
}

std::vector<std::string> copy_rows(const AdoptedTable& table, const std::string& condition) {
  const RowSql row(table);
  // On MariaDB, the trigger that keeps events immutable refuses ON DUPLICATE KEY UPDATE.
  const bool filters = table.dialect() != SqlDialect::postgres && !table.is_on_mysql();
  const auto copy = fmt::format("{}\nFROM {}\nWHERE {}{}\nORDER BY {}",
                                forwarding_insert(table, false), row.from(), condition,
                                filters ? " AND " + not_forwarded(table) : "", row.order());
  if (filters) return {copy};
  if (table.dialect() == SqlDialect::postgres) {
    // Under the lock, the copied rows come before all that the trigger forwards from now on.
    return {std::string(postgres_lock_timeout),
            fmt::format("LOCK TABLE {} IN SHARE ROW EXCLUSIVE MODE", row.table_name()),
            copy + "\nON CONFLICT (id) DO NOTHING"};
  }
  return {std::string(mysql_large_sort),
          copy + "\nON DUPLICATE KEY UPDATE id = {prefix}outbox_events.id"};
}

std::string not_forwarded(const AdoptedTable& table) {
  auto id = forwarded_id(table, RowSql(table), "NULL");
  if (table.dialect() == SqlDialect::mariadb)  // With another collation, the index is not used.
    id = fmt::format("CAST({} AS CHAR CHARACTER SET ascii) COLLATE ascii_bin", id);
  return fmt::format(
      "NOT EXISTS (SELECT 1 FROM {{schema}}{{prefix}}outbox_events AS e WHERE e.id = {})", id);
}

std::string enable_forwarding(const std::string& table) {
  return fmt::format("ALTER TABLE {} ENABLE ALWAYS TRIGGER {{prefix}}postrider_forward",
                     escaped_postgres_name(table));
}

std::vector<std::string> drop_forwarding(SqlDialect dialect, const std::string& table,
                                         std::span<const ForwardingTrigger> existing) {
  const auto* present = trigger_on(existing, table);
  std::vector<std::string> statements;
  if (dialect == SqlDialect::postgres) {
    statements.emplace_back(postgres_lock_timeout);
    if (present != nullptr) statements.push_back(drop_postgres_trigger(table));
    statements.push_back(fmt::format("DROP FUNCTION IF EXISTS {{schema}}{{prefix}}{}() CASCADE",
                                     own_routine(table)));
    return statements;
  }
  statements.push_back("DROP TRIGGER IF EXISTS {prefix}" + own_routine(table));
  if (present != nullptr && !present->was_made_for(table))
    statements.push_back(fmt::format("DROP TRIGGER IF EXISTS `{}`", present->name));
  return statements;
}

}  // namespace postrider::adoption
