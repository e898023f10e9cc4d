// Counts the rows and index entries that MariaDB or MySQL has read. The counters are those of the
// whole server, so the test has a server of its own.

#include "store/mariadb/connection/mariadb_connection.hpp"
#include "stores/cost/counted_database.hpp"
#include "stores/mariadb_database.hpp"

namespace postrider::testing {
namespace {

class CountedMariadb final : public CountedDatabase {
 public:
  CountedMariadb() {
    run("SET GLOBAL innodb_monitor_enable = 'icp_no_match'");
    for (const std::string table : {"outbox_events", "outbox_deliveries", "inbox_messages"})
      run("ALTER TABLE " + table + " STATS_PERSISTENT = 1, STATS_AUTO_RECALC = 0");
  }

  std::string dialect() const override { return "mariadb"; }
  std::string run(const std::string& sql) override { return session_->run(sql); }

  // InnoDB always has statistics. Those of a new table say that it is empty.
  void reset() override {
    run("SET foreign_key_checks = 0");
    for (const std::string table : {"outbox_events", "outbox_deliveries", "inbox_messages"})
      run("TRUNCATE TABLE " + table);
    run("SET foreign_key_checks = 1");
    database_.replace_rows(initial_rows_);
  }

  void analyze() override {
    run("ANALYZE TABLE outbox_events, outbox_deliveries, outbox_job_schedules, inbox_messages");
  }

  void start_count() override { before_ = reads(); }
  std::int64_t end_count() override { return reads() - before_; }

  std::unique_ptr<Store> open_store() const override { return database_.open_store(); }
  std::unique_ptr<JobStore> open_job_store() const override {
    return make_mariadb_job_store(database_.options());
  }
  std::unique_ptr<Operations> open_operations() const override {
    return make_mariadb_operations(database_.options());
  }
  std::unique_ptr<Purger> open_purger() const override {
    return make_mariadb_purger(database_.options());
  }
  store::SharedConnection open_connection() const override {
    return std::make_shared<store::mariadb::MariadbConnection>(database_.options());
  }

 private:
  /// An entry that a condition on the index rejects does not count as a read of the handler.
  std::int64_t reads() {
    std::int64_t sum = std::stoll(
        run("SELECT count FROM information_schema.innodb_metrics WHERE name = 'icp_no_match'"));
    for (const auto& row : session_->rows("SHOW GLOBAL STATUS LIKE 'Handler_read%'"))
      sum += std::stoll(row.substr(row.find('|') + 1));
    return sum;
  }

  MariadbServer server_{std::vector<std::string>{"innodb-buffer-pool-size=256M"}};
  MariadbDatabase database_{{}, &server_};
  std::vector<std::string> initial_rows_ = database_.rows_as_inserts();
  std::unique_ptr<MariadbSession> session_ = database_.open_session();
  std::int64_t before_ = 0;
};

}  // namespace

std::unique_ptr<CountedDatabase> make_counted_database() {
  if (lacks_mariadb()) return nullptr;
  return std::make_unique<CountedMariadb>();
}

}  // namespace postrider::testing
