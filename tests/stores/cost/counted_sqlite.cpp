// Counts the instructions that SQLite's virtual machine has run, on every connection.

#include "store/sqlite/connection/sqlite_connection.hpp"
#include "stores/cost/counted_database.hpp"
#include "stores/sqlite_database.hpp"

namespace postrider::testing {
namespace {

/// About what it takes to read a row and reject it.
constexpr std::int64_t instructions_per_row = 8;

std::int64_t& instructions() {
  static std::int64_t count = 0;
  return count;
}

int count_statement(unsigned /*event*/, void* /*context*/, void* statement, void* /*duration*/) {
  instructions() +=
      sqlite3_stmt_status(static_cast<sqlite3_stmt*>(statement), SQLITE_STMTSTATUS_VM_STEP, 1);
  return 0;
}

int watch_connection(sqlite3* connection, char** /*error*/, const void* /*routines*/) {
  return sqlite3_trace_v2(connection, SQLITE_TRACE_PROFILE, &count_statement, nullptr);
}

class CountedSqlite final : public CountedDatabase {
 public:
  CountedSqlite() { sqlite3_auto_extension(reinterpret_cast<void (*)()>(&watch_connection)); }

  std::string dialect() const override { return "sqlite"; }

  std::string run(const std::string& sql) override {
    if (sql.starts_with("SELECT")) return connection_->value(sql);
    connection_->must(sql);
    return {};
  }

  void reset() override {
    connection_.reset();
    database_ = std::make_unique<SqliteDatabase>();
    connection_ = std::make_unique<RawConnection>(database_->path());
    connection_->must("PRAGMA cache_size = -1000000; PRAGMA synchronous = OFF");  // for the fills
  }

  void analyze() override { run("ANALYZE"); }

  void start_count() override { instructions() = 0; }
  std::int64_t end_count() override { return instructions() / instructions_per_row; }

  std::unique_ptr<Store> open_store() const override { return database_->store(); }
  std::unique_ptr<JobStore> open_job_store() const override {
    return make_sqlite_job_store(database_->options());
  }
  std::unique_ptr<Operations> open_operations() const override {
    return make_sqlite_operations(database_->options());
  }
  std::unique_ptr<Purger> open_purger() const override {
    return make_sqlite_purger(database_->options());
  }
  store::SharedConnection open_connection() const override {
    return std::make_shared<store::sqlite::SqliteConnection>(database_->options(),
                                                             store::sqlite::Access::read_write);
  }

 private:
  std::unique_ptr<SqliteDatabase> database_;
  std::unique_ptr<RawConnection> connection_;
};

}  // namespace

std::unique_ptr<CountedDatabase> make_counted_database() {
  return std::make_unique<CountedSqlite>();
}

}  // namespace postrider::testing
