#include "features/adoption/adoption_trigger.hpp"

#include <utility>

#include <fmt/format.h>

#include "base/digest.hpp"

namespace postrider::maintenance {
namespace {

/// The name of the trigger, or on PostgreSQL of its function. A table's name could be too long.
std::string forwarder_name(const std::string& table) {
  const auto hash = md5({table});
  return fmt::format("{{schema}}{{prefix}}postrider_forward_{:02x}{:02x}{:02x}{:02x}", hash[0],
                     hash[1], hash[2], hash[3]);
}

/// The row's id if it is a UUID, and otherwise a new one.
std::string forwarded_id(const AdoptedTable& table, std::string_view row) {
  const auto digits = fmt::format("lower(replace({}, '-', ''))", table.printable("id", row));
  if (table.dialect() == SqlDialect::postgres) {
    return fmt::format(
        "CASE WHEN {0} ~ '^[0-9a-f]{{32}}$' THEN CAST({0} AS uuid) ELSE gen_random_uuid() END",
        digits);
  }
  if (table.dialect() == SqlDialect::mariadb) {
    return fmt::format(
        "CASE WHEN {0} REGEXP '^[0-9a-f]{{32}}$' THEN insert(insert(insert(insert({0}, 21, 0, "
        "'-'), 17, 0, '-'), 13, 0, '-'), 9, 0, '-') ELSE concat(uuid()) END",
        digits);
  }
  // The trigger on outbox_events adds the hyphens, and replaces NULL with a new id.
  return fmt::format("CASE WHEN length({0}) = 32 AND {0} NOT GLOB '*[^0-9a-f]*' THEN {0} END",
                     digits);
}

std::string forwarding_insert(const AdoptedTable& table, std::string_view row) {
  const bool bytes = table.column("payload")->kind == ColumnKind::bytes;
  const auto* available = table.column("available_at");
  const bool delayed = available != nullptr && (available->kind == ColumnKind::time ||
                                                table.dialect() == SqlDialect::sqlite);
  const auto aggregate_id = fmt::format("nullif({}, '')", table.printable("aggregate_id", row));
  return fmt::format(
      "INSERT INTO {{schema}}{{prefix}}outbox_events\n"
      "  (id, aggregate_type, aggregate_id, type, {0}, content_type, headers, available_at)\n"
      "SELECT\n  {1},\n"
      "  CASE WHEN {2} IS NOT NULL THEN coalesce(nullif({3}, ''), '{4}') END,\n"
      "  {2},\n  {5},\n  {6},\n  coalesce(nullif({7}, ''), '{8}'),\n"
      "  nullif(nullif({9}, ''), 'null'),\n  {10}",
      bytes ? "payload_bytes" : "payload", forwarded_id(table, row), aggregate_id,
      table.text("aggregate_type", row), table.default_aggregate_type(), table.text("type", row),
      table.text("payload", row), table.text("content_type", row), table.default_content_type(),
      table.text("headers", row), delayed ? table.value("available_at", row) : "NULL");
}

}  // namespace

std::vector<std::string> create_forwarding(const AdoptedTable& table, bool with_rows) {
  const auto name = forwarder_name(table.name());
  const auto insert = forwarding_insert(table, "NEW");
  std::vector<std::string> statements;
  if (table.dialect() == SqlDialect::postgres) {
    // With SECURITY DEFINER, the application's role needs no new privilege. Every writer queues
    // behind the lock that CREATE TRIGGER waits for, so that wait is short.
    statements = {"SET LOCAL lock_timeout = '3s'",
                  fmt::format("CREATE OR REPLACE FUNCTION {}() RETURNS trigger LANGUAGE plpgsql\n"
                              "SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$\n"
                              "BEGIN\n{};\nRETURN NULL;\nEND\n$$",
                              name, insert),
                  fmt::format("REVOKE ALL ON FUNCTION {}() FROM PUBLIC", name),
                  fmt::format("CREATE TRIGGER {{prefix}}postrider_forward AFTER INSERT ON {}\n"
                              "FOR EACH ROW EXECUTE FUNCTION {}()",
                              table.sql_name(), name),
                  enable_forwarding(table.name())};
  } else {
    const bool sqlite = table.dialect() == SqlDialect::sqlite;
    statements.push_back(fmt::format("CREATE TRIGGER {} AFTER INSERT ON {} FOR EACH ROW\n{}", name,
                                     table.sql_name(),
                                     sqlite ? "BEGIN\n" + insert + ";\nEND" : insert));
  }
  if (!with_rows) return statements;
  auto copy = fmt::format("{}\nFROM {} AS t\nORDER BY {}", forwarding_insert(table, "t"),
                          table.sql_name(), table.order());
  // MariaDB commits CREATE TRIGGER at once, so it may have forwarded some of these rows already.
  if (table.dialect() == SqlDialect::mariadb)
    copy += "\nON DUPLICATE KEY UPDATE id = {prefix}outbox_events.id";
  if (table.dialect() == SqlDialect::postgres) copy += "\nON CONFLICT (id) DO NOTHING";
  statements.push_back(std::move(copy));
  return statements;
}

std::string enable_forwarding(const std::string& table) {
  return fmt::format("ALTER TABLE {} ENABLE ALWAYS TRIGGER {{prefix}}postrider_forward", table);
}

std::vector<std::string> drop_forwarding(SqlDialect dialect, const std::string& table) {
  if (dialect != SqlDialect::postgres) return {"DROP TRIGGER IF EXISTS " + forwarder_name(table)};
  return {"SET LOCAL lock_timeout = '3s'",
          "DROP TRIGGER IF EXISTS {prefix}postrider_forward ON " + table,
          fmt::format("DROP FUNCTION IF EXISTS {}() CASCADE", forwarder_name(table))};
}

}  // namespace postrider::maintenance
