#pragma once
/// \file
/// All the database access that these services need.

#include <cstdint>
#include <optional>
#include <string>

#include "common/database.hpp"

struct pg_conn;

namespace examples {

/// Runs a statement with `value` as its $1. Returns the first column of the first row, or else 0.
/// Failures are thrown.
std::int64_t query(pg_conn* db, const std::string& sql,
                   const std::optional<std::string>& value = {});

inline std::int64_t query(sqlite3* db, const std::string& sql,
                          const std::optional<std::string>& value = {}) {
  const auto rows = value ? run_statement(db, sql, {*value}) : run_statement(db, sql);
  return rows.empty() ? 0 : std::stoll(rows[0][0]);
}

}  // namespace examples
