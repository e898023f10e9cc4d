#pragma once
/// \file
/// Compares the migrations that a database has with those that this build knows.

#include <map>
#include <string>
#include <vector>

#include "store/sql/connection.hpp"

namespace postrider::store {

/// The name of each step, by its number.
using AppliedSteps = std::map<int, std::string>;

/// Converts the array `migrations` of embedded SQL.
template <class Table>
[[nodiscard]] std::vector<Migration> migrations_in(const Table& table) {
  std::vector<Migration> steps;
  for (const auto& step : table)
    steps.push_back({step.number, step.name, step.up, step.down});
  return steps;
}

/// Returns no steps for a database that was never migrated. Requires: the connection is ready.
[[nodiscard]] Result<AppliedSteps> applied_steps(Session& session);

/// Does the same. Errors: `schema_mismatch` when a step needs a later version than this one.
[[nodiscard]] Result<AppliedSteps> usable_steps(Session& session);

/// Errors: `schema_mismatch` when the database is older or newer than this build can use, was made
///   for another number of partitions, or has a table without transactions.
/// Requires: the connection is ready.
[[nodiscard]] Result<void> compare_schema(Connection& connection);

}  // namespace postrider::store
