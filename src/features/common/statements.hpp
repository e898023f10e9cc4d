#pragma once
/// \file
/// Runs the statements of sql/*.sql by name. Where NAME_postgres, NAME_mariadb or NAME_sqlite
/// exists, it is what NAME means on that database.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/operations.hpp>
#include <postrider/saga/store.hpp>

namespace postrider::maintenance {

/// Requires: `name` is a literal, and the statement exists for `dialect`.
[[nodiscard]] SqlCall statement(SqlDialect dialect, std::string_view name,
                                std::vector<SqlParameter> parameters = {},
                                std::vector<SqlType> columns = {});

Result<SqlAnswer> run(SqlSession& session, std::string_view name,
                      std::vector<SqlParameter> parameters = {}, std::vector<SqlType> columns = {});

Result<Timestamp> database_time(SqlSession& session);

Result<void> write_audit(SqlSession& session, const Operator& who, std::string action,
                         std::string object, std::string detail);

/// Runs `work(session)`, which returns a `Result<T>`, in one transaction.
template <class T, class Work>
Result<T> in_transaction(SagaStore& database, Deadline deadline, Work work) {
  T value{};
  const auto done = database.transact(deadline, [&](const SagaTransaction& open) -> Result<void> {
    auto result = work(open.session());
    if (!result) return result.error();
    value = std::move(result).value();
    return {};
  });
  if (!done) return done.error();
  return value;
}

/// Nothing for NULL.
template <class T>
[[nodiscard]] std::optional<T> nullable(const SqlValue& value) {
  if (const auto* held = std::get_if<T>(&value)) return *held;
  return std::nullopt;
}

/// Empty for NULL.
[[nodiscard]] inline std::string text_of(const SqlValue& value) {
  return nullable<std::string>(value).value_or("");
}

}  // namespace postrider::maintenance
