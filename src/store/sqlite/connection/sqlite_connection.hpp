#pragma once
/// \file
/// SQLite's C interface as objects that clean up after themselves: connection, query, transaction.
///
/// Thread safety: one thread at a time per connection and what came from it.

#include <sys/types.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/store/sqlite.hpp>
#include <postrider/store_values.hpp>

#include "store/sql/connection.hpp"
#include "store/sqlite/connection/sqlite_errors.hpp"

struct sqlite3;
struct sqlite3_stmt;

namespace postrider::store::sqlite {

/// SQLite has one partition: it lets one transaction write at a time.
inline constexpr Partition only_partition{0};

/// The shared statements and those of this store.
[[nodiscard]] const DialectTexts& all_statements();
[[nodiscard]] std::span<const Migration> known_migrations();

/// The name under which messages know a statement: that of its file, or its own text where it is a
/// pragma of this folder.
[[nodiscard]] std::string_view statement_name(std::string_view text);

/// Who turns a result code into an error, and remembers what it means for the handle.
class SqliteFailures {
 public:
  virtual Error failure(int code, std::string_view doing, Phase phase) = 0;

 protected:
  ~SqliteFailures() = default;
};

/// One run of a prepared statement.
///
/// Ownership: borrows the statement, and gives it back finished and without bindings: an unfinished
/// statement with RETURNING would make COMMIT fail.
class SqliteQuery final : public Query {
 public:
  /// `text` is the statement, or its name.
  SqliteQuery(SqliteFailures& failures, sqlite3_stmt* statement, std::string_view text);
  SqliteQuery(SqliteFailures& failures, Error error);
  ~SqliteQuery() override;
  SqliteQuery(SqliteQuery&& other) noexcept;

  Query& bind(const char* name, std::int64_t value) override;
  Query& bind(const char* name, std::string_view text) override;
  Query& bind(const char* name, Timestamp time) override;
  Query& bind_real(const char* name, double value) override;
  Query& bind_bytes(const char* name, std::string_view bytes) override;
  /// A list is a JSON array.
  Query& bind_list(const char* name, std::span<const std::int64_t> values) override;
  Query& bind_list(const char* name, std::span<const std::string> texts) override;
  /// Does not copy the text, which must outlive the query.
  Query& bind_borrowed_text(const char* name, std::string_view text);

  bool next() override;
  [[nodiscard]] Result<void> result() const override;

  [[nodiscard]] bool is_null(int column) const override;
  [[nodiscard]] std::int64_t integer(int column) const override;
  [[nodiscard]] double real(int column) const override;
  [[nodiscard]] std::string text(int column) const override;
  [[nodiscard]] std::optional<Timestamp> time(int column) const override;
  [[nodiscard]] std::size_t size(int column) const;

 private:
  [[nodiscard]] int index_of(const char* name) const;
  void keep(int code);

  SqliteFailures* failures_;
  sqlite3_stmt* statement_ = nullptr;
  std::string_view text_;
  std::optional<Error> error_;
};

/// The statements that were prepared on one handle, by the address of their text.
class PreparedStatements {
 public:
  /// `doing` is for messages.
  SqliteQuery query(sqlite3* database, const SchemaNames& names, SqliteFailures& failures,
                    std::string_view sql, std::string_view doing);
  void finalize() noexcept { prepared_.clear(); }
  /// Forgets the statements without touching them.
  void leak() noexcept;

 private:
  struct Finalize {
    void operator()(sqlite3_stmt* statement) const noexcept;
  };

  std::unordered_map<const char*, std::unique_ptr<sqlite3_stmt, Finalize>> prepared_;
};

/// Implements `Session::insert_events`. Requires: the session is one of this store.
Result<void> insert_each(Session& session, std::span<const NewEvent> events,
                         std::span<const EventId> ids);

enum class Access : std::uint8_t {
  read_only,  ///< can never write, whatever it is asked
  read_write,
};

/// For whoever must not make a new file: only the migrator may.
[[nodiscard]] inline SqliteOptions without_create(SqliteOptions options) {
  options.create = false;
  return options;
}

/// A connection that opens when it is needed.
///
/// Settings: WAL, synchronous=FULL (WAL with less can lose the last commits when the power fails),
/// foreign keys on, no memory map, and no mutex of SQLite's own.
/// Errors: after a fork the child's calls are refused, as POSIX locks do not follow it. A failed
///   fsync is final for this object: what a later success would mean, nobody knows.
class SqliteConnection final : public Connection, private SqliteFailures {
 public:
  SqliteConnection(SqliteOptions options, Access access);
  ~SqliteConnection() override;

  [[nodiscard]] Dialect dialect() const override { return Dialect::sqlite; }
  [[nodiscard]] const SchemaNames& names() const override { return options_.names; }
  [[nodiscard]] int partitions() const override { return 1; }
  [[nodiscard]] std::span<const Migration> migrations() const override {
    return known_migrations();
  }
  Result<void> ready(Deadline deadline) override;
  std::unique_ptr<Query> prepare(std::string_view name, std::string_view sql) override;
  [[nodiscard]] std::int64_t changes() const override;
  Result<void> insert_events(std::span<const NewEvent> events,
                             std::span<const EventId> ids) override {
    return insert_each(*this, events, ids);
  }

  /// `statement` is a constant of store_sqlite_sql.hpp; it is prepared once.
  SqliteQuery query(std::string_view statement);
  /// Runs statements without parameters, with names filled in.
  Result<void> run_script(std::string_view sql, std::string_view doing);

  /// Where the write-ahead log is. Requires: the connection is ready.
  [[nodiscard]] std::string log_path() const;
  /// Changes when another connection, of this process or not, has committed. Requires: the same.
  Result<std::int64_t> data_version();
  /// Makes every commit durable that this connection can see. In WAL mode, a writer whose
  /// `synchronous` is NORMAL leaves its commits unsynced. Requires: the connection is ready.
  Result<void> sync_log();

  /// Another number each time that the file is opened, from 1 on.
  [[nodiscard]] std::int64_t session() const noexcept { return session_; }

  [[nodiscard]] const SqliteOptions& options() const noexcept { return options_; }

 private:
  struct CloseDatabase {
    void operator()(sqlite3* database) const noexcept;
  };
  using Database = std::unique_ptr<sqlite3, CloseDatabase>;

  [[nodiscard]] const DialectTexts& statements() const override { return all_statements(); }
  Result<void> run_writing(Deadline deadline, const Work& work) override {
    return transaction("BEGIN IMMEDIATE", deadline, work);
  }
  Result<void> run_reading(Deadline deadline, const Work& work) override {
    return transaction("BEGIN DEFERRED", deadline, work);
  }
  Result<void> transaction(const char* begin, Deadline deadline, const Work& work);
  Result<void> check_process();
  Result<void> check_options() const;
  Result<void> follow_replaced_file();
  Result<void> open();
  Result<void> configure();
  Result<void> enter_wal();
  Result<void> check_wal();
  Result<void> execute(const char* sql, std::string_view doing, Phase phase = Phase::ordinary);
  void roll_back() noexcept;
  void close() noexcept;
  Error failure(int code, std::string_view doing, Phase phase) override;
  static int wait_for_lock(void* self, int waits) noexcept;

  SqliteOptions options_;
  Access access_;
  Database database_;
  PreparedStatements prepared_;
  std::unique_ptr<Random> random_;
  Deadline deadline_;
  pid_t process_ = 0;
  std::int64_t session_ = 0;
  std::optional<std::int64_t> synced_version_;  ///< `data_version` at the last `sync_log`
  ino_t log_inode_ = 0;         ///< of the write-ahead log that belongs to the open file
  off_t replacement_size_ = 0;  ///< of the file that has taken its place, when it was last seen
  bool reopen_ = false;         ///< the handle may be bad: the next call starts with a fresh one
  std::optional<Error> final_;  ///< of a failed fsync
};

}  // namespace postrider::store::sqlite
