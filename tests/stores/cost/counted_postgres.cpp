// Counts the rows, index entries and pages that PostgreSQL has read in the tables. The test has a
// server of its own, because a transaction in any database keeps dead entries from being removed.

#include <cerrno>
#include <csignal>
#include <thread>

#include "store/postgres/connection/postgres_session.hpp"
#include "stores/cost/counted_database.hpp"
#include "stores/postgres_database.hpp"

namespace postrider::testing {
namespace {

class CountedPostgres final : public CountedDatabase {
 public:
  std::string dialect() const override { return "postgres"; }
  std::string run(const std::string& sql) override { return session_->run(sql); }

  void reset() override {
    run("TRUNCATE outbox_events, outbox_deliveries, inbox_messages CASCADE");
    database_.replace_rows(initial_rows_);
    run("DELETE FROM pg_statistic WHERE starelid IN (SELECT relid FROM pg_stat_user_indexes "
        "UNION SELECT indexrelid FROM pg_stat_user_indexes)");
  }

  void analyze() override {
    run("ANALYZE outbox_events, outbox_deliveries, outbox_job_schedules, inbox_messages");
  }

  void start_count() override { before_ = reads(); }
  std::int64_t end_count() override { return reads() - before_; }

  std::unique_ptr<Store> open_store() const override { return database_.open_store(); }
  std::unique_ptr<JobStore> open_job_store() const override {
    return make_postgres_job_store(database_.options());
  }
  std::unique_ptr<Operations> open_operations() const override {
    return make_postgres_operations(database_.options());
  }
  std::unique_ptr<Purger> open_purger() const override {
    return make_postgres_purger(database_.options());
  }
  store::SharedConnection open_connection() const override {
    return std::make_shared<store::postgres::PostgresSession>(database_.options(),
                                                              store::postgres::Use::relay);
  }

 private:
  /// Pages show the entries that an index scan passes without returning them.
  std::int64_t reads() {
    const auto others = session_->rows(
        "SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = "
        "current_database() AND pid <> pg_backend_pid() AND backend_type = 'client backend'");
    // A client notices the end of its session only when the process is gone.
    for (const auto& other : others) {
      while (::kill(std::stoi(other), 0) == 0 || errno == EPERM)
        std::this_thread::sleep_for(milliseconds(1));
    }
    run("SELECT pg_stat_force_next_flush()");
    return std::stoll(
        run("SELECT sum(pg_stat_get_tuples_returned(oid) + pg_stat_get_blocks_fetched(oid)) FROM "
            "pg_class WHERE relnamespace = 'public'::regnamespace"));
  }

  PostgresServer server_{std::vector<std::string>{"autovacuum=off", "fsync=off",
                                                  "full_page_writes=off", "shared_buffers=256MB"}};
  PostgresDatabase database_{{}, &server_};
  std::vector<std::string> initial_rows_ = database_.rows_as_inserts();
  std::unique_ptr<PostgresSession> session_ = database_.open_session();
  std::int64_t before_ = 0;
};

}  // namespace

std::unique_ptr<CountedDatabase> make_counted_database() {
  if (lacks_postgres()) return nullptr;
  return std::make_unique<CountedPostgres>();
}

}  // namespace postrider::testing
