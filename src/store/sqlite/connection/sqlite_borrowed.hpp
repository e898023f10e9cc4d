#pragma once
/// \file
/// A connection of the application, borrowed for one call inside its open transaction.
///
/// Only a failed write changes the handle, and nothing is left prepared on it, as a statement that
/// is not finalized keeps the application from closing its handle.
///
/// Thread safety: that of the handle.

#include <memory>
#include <string_view>

#include "store/sqlite/connection/sqlite_connection.hpp"

namespace postrider::store::sqlite {

class BorrowedSqlite final : public Borrowed, private SqliteFailures {
 public:
  BorrowedSqlite(sqlite3* database, const SchemaNames& names)
      : Borrowed(names), database_(database) {}

  /// Tells whether rows may be written that must be durable with the commit. Errors: see
  /// postrider/sqlite.hpp.
  Result<void> check_transaction() override;

  [[nodiscard]] Dialect dialect() const override { return Dialect::sqlite; }
  std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) override {
    return std::make_unique<SqliteQuery>(prepared_.query(database_, names(), *this, sql, name));
  }
  [[nodiscard]] std::int64_t changes() const override;
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    auto inserted = insert_each(*this, events, ids);
    if (!inserted) on_write_failed(inserted.error());
    return inserted;
  }

 private:
  [[nodiscard]] const DialectTexts& statements() const override { return all_statements(); }
  void on_write_failed(const Error& error) override;
  Result<void> check_synchronous();
  Error failure(int code, std::string_view doing, Phase phase) override;

  sqlite3* database_;
  PreparedStatements prepared_;
};

}  // namespace postrider::store::sqlite
