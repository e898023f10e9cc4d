#pragma once
/// \file
/// MySQL's migrations, which are derived from MariaDB's so that both servers have the same tables.
///
/// The result has no sequence and no triggers: AUTO_INCREMENT numbers the events, and their hash
/// slot is a generated column. tests/golden/mysql_schema.txt pins it, because a released step must
/// never change. Where a new migration needs more than these rules, it uses executable comments.
///
/// Thread safety: functions without state.

#include <string>
#include <string_view>

#include <postrider/result.hpp>

namespace postrider::store::mariadb {

/// Translates a migration script, which still has its placeholders. `prefix` is that of the tables.
[[nodiscard]] std::string for_mysql(std::string_view script, std::string_view prefix);

/// Whether MySQL refused `statement` of a migration only because an interrupted run has executed it
/// already. Its DDL is atomic, so this replaces IF [NOT] EXISTS on columns and indexes.
[[nodiscard]] bool was_executed_before(std::string_view statement, const Error& error);

}  // namespace postrider::store::mariadb
