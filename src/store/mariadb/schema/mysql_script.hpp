#pragma once
/// \file
/// MySQL's migrations. From step 013 on they are the files of schema/mysql.
///
/// The earlier steps are derived from MariaDB's. They have no sequence and no triggers:
/// AUTO_INCREMENT numbers the events, and their hash slot is a generated column.
/// tests/golden/mysql_schema.txt pins the result, because a released step must never change.
///
/// Thread safety: functions without state.

#include <string>
#include <string_view>

#include <postrider/result.hpp>

#include "store/sql/migrator.hpp"

namespace postrider::store::mariadb {

/// Returns MySQL's scripts for a step of MariaDB, still with their placeholders. `prefix` is that
/// of the tables.
[[nodiscard]] StepScripts mysql_scripts(const Migration& step, std::string_view prefix);

/// Whether MySQL refused `statement` of a migration only because an interrupted run has executed it
/// already. Its DDL is atomic, so this replaces IF [NOT] EXISTS on columns and indexes.
[[nodiscard]] bool was_executed_before(std::string_view statement, const Error& error);

}  // namespace postrider::store::mariadb
