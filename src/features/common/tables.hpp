#pragma once
/// \file
/// Runs the statements of sql/*.sql by name. If NAME_postgres, NAME_mariadb or NAME_sqlite exists,
/// that database uses it for NAME.

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/table_reader.hpp>

namespace postrider::inspect {

/// Reads Postrider's tables. Each query has its own snapshot and timeout, and takes no lock.
///
/// Thread safety: one thread at a time.
class Tables {
 public:
  Tables(std::shared_ptr<TableReader> reader, milliseconds timeout)
      : reader_(std::move(reader)), timeout_(timeout) {}

  Result<std::vector<SqlRow>> select(std::string_view name, std::vector<SqlParameter> parameters,
                                     std::vector<SqlType> columns);
  /// Returns the time by the database's clock.
  Result<Timestamp> now();
  [[nodiscard]] SqlDialect dialect() const { return reader_->dialect(); }

 private:
  std::shared_ptr<TableReader> reader_;
  milliseconds timeout_;
};

/// Requires: the statement exists for `dialect`.
[[nodiscard]] SqlCall statement(std::string_view name, SqlDialect dialect,
                                std::vector<SqlParameter> parameters = {},
                                std::vector<SqlType> columns = {});

/// Runs a statement in an open transaction.
Result<std::vector<SqlRow>> execute(SqlSession& session, std::string_view name,
                                    std::vector<SqlParameter> parameters = {},
                                    std::vector<SqlType> columns = {});

/// Returns the database's time in an open transaction.
Result<Timestamp> current_time(SqlSession& session);

/// Whether a query failed because the database has not been migrated, or because the role has not
/// been granted a newer table. Commands then work without that table.
[[nodiscard]] bool is_table_unavailable(const Error& error);

}  // namespace postrider::inspect
