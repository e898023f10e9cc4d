#pragma once
/// \file
/// A connection of the application, borrowed for one call inside its open transaction.
///
/// Nothing of the session is changed and nothing is assumed of it: values are hexadecimal literals,
/// which mean the same under every character set and sql_mode.
///
/// Thread safety: that of the handle.

#include <string>
#include <string_view>

#include "store/mariadb/connection/mariadb_errors.hpp"
#include "store/mariadb/connection/mariadb_query.hpp"

struct st_mysql;

namespace postrider::store::mariadb {

/// Whether the session is in a transaction, also one that nothing was read or written in yet.
/// Requires: the connection is not null.
[[nodiscard]] bool in_transaction(st_mysql* connection);

/// Runs a statement without parameters and without rows on an application's connection.
Result<void> run_plain(st_mysql* connection, const char* sql, Phase phase);

class BorrowedMariadb final : public Borrowed, private Executor {
 public:
  BorrowedMariadb(st_mysql* connection, const SchemaNames& names)
      : Borrowed(names), connection_(connection) {}

  Result<void> check_transaction() override;
  [[nodiscard]] Dialect dialect() const override {
    return connection_ != nullptr && is_mysql(connection_) ? Dialect::mysql : Dialect::mariadb;
  }
  std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) override {
    return std::make_unique<MariadbQuery>(make_query(*this, name, sql));
  }
  /// An INSERT that changed an existing row counts 2.
  [[nodiscard]] std::int64_t changes() const override { return changes_; }
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    return insert_tuples(*this, /*ordered=*/true, events, ids);
  }

 private:
  [[nodiscard]] const DialectTexts& statements() const override { return all_statements(); }
  Result<ResultRows> execute(const std::string& sql, std::string_view doing) override;
  [[nodiscard]] Quoting quoting() const override { return Quoting::hexadecimal; }
  Result<void> check_size(const std::string& sql, std::string_view doing);

  st_mysql* connection_;
  std::int64_t changes_ = 0;
};

}  // namespace postrider::store::mariadb
