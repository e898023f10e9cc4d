#include "store/mariadb/schema/mysql_script.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/digest.hpp"
#include "store/mariadb/schema/mariadb_script.hpp"
#include "store_mysql_sql.hpp"

namespace postrider::store::mariadb {
namespace {

struct Spelling {
  std::string_view mariadb;
  std::string_view mysql;
};

constexpr auto mysql_spellings = std::to_array<Spelling>({
    {"utf8mb4_nopad_bin", "utf8mb4_0900_bin"},
    {"DEFAULT ''", "DEFAULT ('')"},  // TEXT takes only an expression as its default.
    {"    END),", "    END = 1),"},  // CASE does not count as a condition.
    {"COLUMN IF NOT EXISTS", "COLUMN"},
    {"CONSTRAINT IF NOT EXISTS", "CONSTRAINT"},
    {"KEY IF NOT EXISTS", "KEY"},
    {"INDEX IF NOT EXISTS", "INDEX"},
    {"COLUMN IF EXISTS", "COLUMN"},
    {"CONSTRAINT IF EXISTS", "CONSTRAINT"},
    {"KEY IF EXISTS", "KEY"},
    {"INDEX IF EXISTS", "INDEX"},
    {"id REGEXP '^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$'",
     "is_uuid(id) = 1 AND octet_length(id) = 36 AND id = lower(id)"},  // The same, but cheaper.
});

/// These replace the insert trigger of outbox_events. MySQL 9.6 has no md5().
constexpr auto direct_insert_spellings = std::to_array<Spelling>({
    {"seq BIGINT NOT NULL DEFAULT 0", "seq BIGINT NOT NULL AUTO_INCREMENT"},
    {"  CONSTRAINT seq_is_positive CHECK (seq > 0),\n", ""},
    {"slot SMALLINT NOT NULL DEFAULT 0",
     "slot SMALLINT\n"
     "    AS (crc32(coalesce(concat(aggregate_type, _utf8mb4'/', aggregate_id), id)) & 16383) "
     "STORED"},
});

void respell(std::string& statement, const Spelling& spelling) {
  for (std::size_t at = 0; (at = statement.find(spelling.mariadb, at)) != std::string::npos;
       at += spelling.mysql.size()) {
    statement.replace(at, spelling.mariadb.size(), spelling.mysql);
  }
}

std::size_t end_of_name(std::string_view text, std::size_t from) {
  return std::min(text.find_first_of(" ,\n", from), text.size());
}

/// The names of checks are unique per database in MySQL, so each gets a suffix from its table's
/// name. Other constraints start with the prefix, and are unique already.
void add_table_to_check_names(std::string& statement, std::string_view prefix) {
  constexpr std::string_view placeholder = "{prefix}";
  constexpr std::string_view keyword = "CONSTRAINT ";
  auto table = statement.find(placeholder);
  if (table == std::string::npos) return;
  table += placeholder.size();
  const auto hash = md5({prefix, statement.substr(table, end_of_name(statement, table) - table)});
  const auto suffix = fmt::format("_{:02x}{:02x}{:02x}{:02x}", hash[0], hash[1], hash[2], hash[3]);
  for (std::size_t at = 0; (at = statement.find(keyword, at)) != std::string::npos;) {
    at += keyword.size();
    if (statement[at] != '{') statement.insert(end_of_name(statement, at), suffix);
  }
}

bool is_only_for_mariadb(std::string_view statement) {
  const auto first_line = statement.substr(0, statement.find('\n'));
  // The way down from step 4 first adds a column that an interrupted run may have dropped.
  const bool restores_kind = statement.starts_with("ALTER TABLE {prefix}outbox_deliveries") &&
                             statement.ends_with("DEFAULT 'publish'\n");
  return restores_kind || first_line.find(" TRIGGER ") != std::string_view::npos ||
         first_line.find(" SEQUENCE ") != std::string_view::npos;
}

std::string for_mysql(std::string_view script, std::string_view prefix) {
  std::string translated;
  for (auto statement : statements_of(script)) {
    if (is_only_for_mariadb(statement)) continue;
    for (const auto& spelling : mysql_spellings)
      respell(statement, spelling);
    if (statement.starts_with("CREATE TABLE IF NOT EXISTS {prefix}outbox_events (")) {
      for (const auto& spelling : direct_insert_spellings)
        respell(statement, spelling);
    }
    add_table_to_check_names(statement, prefix);
    statement.pop_back();
    translated.append(statement).append(";\n\n");
  }
  return translated.empty() ? "-- MySQL needs no change in this step.\n" : translated;
}

}  // namespace

StepScripts mysql_scripts(const Migration& step, std::string_view prefix) {
  for (const auto& own : sql::store_mysql::migrations) {
    if (own.number == step.number) return {std::string(own.up), std::string(own.down)};
  }
  return {for_mysql(step.up, prefix), ""};
}

bool was_executed_before(std::string_view statement, const Error& error) {
  const std::string_view code = error.native_code;
  if (statement.starts_with("DELETE ")) return code == "1054";  // Its column is gone.
  // A column, an index or a check exists already, or is missing already.
  constexpr std::array<std::string_view, 6> codes{"1060", "1061", "3822", "1091", "3821", "3940"};
  return !statement.starts_with("CREATE TABLE ") && std::ranges::find(codes, code) != codes.end();
}

}  // namespace postrider::store::mariadb
