// The stores of the matrix. Creating and migrating a database costs more than most scenarios, so a
// server's database is made once per program and put back into its migrated state for each.

#include <stdexcept>
#include <thread>
#include <utility>

#include <postrider/testing/memory_store.hpp>

#include "scenarios/world.hpp"

#ifdef WITH_sqlite
#include "backends/sqlite_database.hpp"
#endif
#ifdef WITH_postgres
#include "backends/postgres_database.hpp"
#endif
#ifdef WITH_mariadb
#include "backends/mariadb_database.hpp"
#endif

namespace postrider::scenarios {
namespace {

/// `Address` is what the three factories of a store take.
template <class Address, auto make_store, auto make_operations, auto make_purger>
class Harness final : public testing::StoreHarness {
 public:
  explicit Harness(Address address) : address_(std::move(address)) {}
  std::unique_ptr<Store> open_store() override { return make_store(address_); }
  std::unique_ptr<Operations> open_operations() override { return make_operations(address_); }
  std::unique_ptr<Purger> open_purger() override { return make_purger(address_); }
  std::unique_ptr<Migrator> open_migrator() override { return nullptr; }

 private:
  Address address_;
};

std::unique_ptr<testing::StoreHarness> memory_store(std::int32_t partitions) {
  using Memory = Harness<std::shared_ptr<testing::MemoryDatabase>, testing::make_memory_store,
                         testing::make_memory_operations, testing::make_memory_purger>;
  return std::make_unique<Memory>(testing::make_memory_database(partitions));
}

struct Dialect {
  std::string unchecked;  ///< lets the session delete in any order
  std::string schema;     ///< an expression for the current one
  std::string count_sessions;
};

template <class Database, class Session>
class ReusedDatabase {
 public:
  explicit ReusedDatabase(Dialect dialect) : dialect_(std::move(dialect)) {
    Session& session = *session_;
    session.run(dialect_.unchecked);
    for (const auto& table : session.rows("SELECT table_name FROM information_schema.tables WHERE "
                                          "table_type = 'BASE TABLE' AND table_schema = " +
                                          dialect_.schema)) {
      restore_.push_back("DELETE FROM " + table);
      if (session.run("SELECT count(*) FROM " + table) == "0") continue;
      session.run("CREATE TABLE migrated_" + table + " AS SELECT * FROM " + table);
      restore_.push_back("INSERT INTO " + table + " SELECT * FROM migrated_" + table);
    }
  }

  /// Returns the options of its store.
  const auto& restored() {
    // Sessions of the last scenario hold its locks until the server has noticed their end.
    const auto deadline = Deadline::after(std::chrono::minutes(1));
    while (session_->run(dialect_.count_sessions) != "1") {
      if (deadline.passed()) throw std::runtime_error("a session of the last scenario is left");
      std::this_thread::sleep_for(milliseconds(1));
    }
    session_->run("BEGIN");
    for (const auto& statement : restore_)
      session_->run(statement);
    session_->run("COMMIT");
    session_->run("ALTER SEQUENCE outbox_events_seq RESTART");
    return database_.options();
  }

 private:
  const Dialect dialect_;
  Database database_;
  std::unique_ptr<Session> session_ = database_.open_session();
  std::vector<std::string> restore_;
};

#ifdef WITH_postgres
std::unique_ptr<testing::StoreHarness> postgres_store() {
  static ReusedDatabase<testing::PostgresDatabase, testing::PostgresSession> database(
      {"SET session_replication_role = replica", "current_schema()",
       "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND backend_type "
       "= 'client backend'"});
  using Postgres =
      Harness<PostgresOptions, make_postgres_store, make_postgres_operations, make_postgres_purger>;
  return std::make_unique<Postgres>(database.restored());
}
#endif

#ifdef WITH_mariadb
std::unique_ptr<testing::StoreHarness> mariadb_store() {
  static ReusedDatabase<testing::MariadbDatabase, testing::MariadbSession> database(
      {"SET foreign_key_checks = 0", "DATABASE()",
       "SELECT count(*) FROM information_schema.processlist WHERE db = DATABASE()"});
  using Mariadb =
      Harness<MariadbOptions, make_mariadb_store, make_mariadb_operations, make_mariadb_purger>;
  return std::make_unique<Mariadb>(database.restored());
}
#endif

}  // namespace

std::vector<StoreKind> store_kinds() {
  std::vector<StoreKind> kinds{{"memory", [] { return memory_store(1); }},
                               {"memory_with_64_partitions", [] { return memory_store(64); }}};
#ifdef WITH_sqlite
  kinds.push_back({"sqlite", testing::make_sqlite_harness});
#endif
#ifdef WITH_postgres
  kinds.push_back({"postgres", postgres_store, [] { return !testing::lacks_postgres(); }});
#endif
#ifdef WITH_mariadb
  kinds.push_back({"mariadb", mariadb_store, [] { return !testing::lacks_mariadb(); }});
#endif
  return kinds;
}

}  // namespace postrider::scenarios
