#pragma once
/// \file
/// Runs the statements of statements.hpp that only read, without a write transaction.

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

/// Whether a query failed because the database has not been migrated, or because the role has not
/// been granted a newer table. Commands then work without that table.
[[nodiscard]] bool is_table_unavailable(const Error& error);

}  // namespace postrider::inspect
