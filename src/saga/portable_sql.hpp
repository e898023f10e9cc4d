#pragma once
/// \file
/// Runs the statements of sql/*.sql, by name, in the dialect of a session.

#include <string_view>
#include <vector>

#include <postrider/saga/store.hpp>

namespace postrider::saga_sql {

using Parameters = std::vector<SqlParameter>;

Result<std::vector<SqlRow>> query(SqlSession& session, std::string_view name, Parameters parameters,
                                  std::vector<SqlType> columns);

Result<void> execute(SqlSession& session, std::string_view name, Parameters parameters = {});

/// See `SqlSession::run_queued`.
Result<void> execute_queued(SqlSession& session, std::string_view name, Parameters parameters);

/// For `SqlSession::run_all`.
[[nodiscard]] SqlCall call_of(const SqlSession& session, std::string_view name,
                              Parameters parameters, std::vector<SqlType> columns = {});

/// Whether a conditional INSERT, UPDATE or DELETE wrote a row.
Result<bool> try_write(SqlSession& session, std::string_view name, Parameters parameters);

/// The error for a row that another transaction changed between two statements.
[[nodiscard]] Error changed_meanwhile();

/// Requires: the column is NOT NULL and was asked for with this type.
[[nodiscard]] inline const std::string& as_text(const SqlValue& value) {
  return std::get<std::string>(value);
}
[[nodiscard]] inline std::int64_t as_integer(const SqlValue& value) {
  return std::get<std::int64_t>(value);
}
[[nodiscard]] inline Timestamp as_time(const SqlValue& value) {
  return std::get<Timestamp>(value);
}

}  // namespace postrider::saga_sql
