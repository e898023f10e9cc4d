// Which changes in the binary log wake a relay, and how a stream of it ends.

#include <atomic>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "store/mariadb/binlog/binlog_filter.hpp"
#include "store/mariadb/binlog/binlog_stream.hpp"
#include "store/sql/mariadb_scaling.hpp"
#include "stores/mariadb_database.hpp"
#include "support/patience.hpp"
#include "support/servers/chaos_proxy.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using store::mariadb::BinlogFilter;
using store::mariadb::BinlogStream;

constexpr const char* insert_event = "INSERT INTO my_outbox_events VALUES (repeat('x', 500))";
constexpr const char* insert_huge_row = "INSERT INTO other (text) VALUES (repeat('x', 9 << 20))";

class MariadbBinlog : public ::testing::Test {
 protected:
  /// Other tests would write to the log of a shared server.
  static MariadbServer& server() {
    static MariadbServer own({"log-bin=binlog", "binlog-format=ROW", "binlog-ignore-db=mysql"});
    return own;
  }

  static MariadbOptions options_for(const std::string& database, int port = server().port()) {
    MariadbOptions options;
    options.url = "mysql://tester@127.0.0.1:" + std::to_string(port) + "/" + database;
    options.names.prefix = "my_";
    return options;
  }

  void SetUp() override {
    if (lacks_mariadb()) GTEST_SKIP();
    database_ = server().create_database();
    sql_ = std::make_unique<MariadbSession>(server(), database_);
    sql_->run("CREATE TABLE my_outbox_events (payload TEXT)");
    sql_->run("CREATE TABLE other (text LONGTEXT, document JSON)");
  }

  /// Runs the statements in a new session, and counts the wake-ups that their records cause.
  int wakeups_of(const std::vector<std::string>& statements) {
    BinlogStream stream(options_for(database_));
    const auto opened = stream.open(1min, Deadline::after(1min));
    if (!opened) Exception::raise(opened.error());
    MariadbSession writer(server(), database_);
    for (const auto& statement : statements)
      writer.run(statement);
    sql_->run("INSERT INTO other (text) VALUES ('the end')");
    BinlogFilter filter(stream.database(), "my_outbox_events");
    for (int count = 0;;) {
      const auto record = stream.next().value();
      if (record.find("the end") != std::string_view::npos) return count;
      count += filter.may_insert(record) ? 1 : 0;
    }
  }

  std::string database_;
  std::unique_ptr<MariadbSession> sql_;
};

TEST_F(MariadbBinlog, Only_committed_inserts_into_the_own_table_wake) {
  const auto namesake = server().create_database() + ".my_outbox_events";
  sql_->run("CREATE TABLE " + namesake + " (payload TEXT)");

  EXPECT_EQ(wakeups_of({insert_event, insert_event}), 2);
  EXPECT_EQ(
      wakeups_of({"INSERT INTO my_outbox_events SELECT repeat(payload, 99) FROM my_outbox_events"}),
      1);
  EXPECT_EQ(wakeups_of({"BEGIN", insert_event, "ROLLBACK"}), 0);
  EXPECT_EQ(
      wakeups_of({"UPDATE my_outbox_events SET payload = ''", "DELETE FROM my_outbox_events",
                  "INSERT INTO other () VALUES ()", "INSERT INTO " + namesake + " VALUES ('')"}),
      0);
}

TEST_F(MariadbBinlog, Inserts_wake_in_every_format_and_after_a_rotation) {
  EXPECT_EQ(wakeups_of({"FLUSH BINARY LOGS", insert_event}), 1);
  EXPECT_EQ(wakeups_of({"SET GLOBAL binlog_checksum = NONE", insert_event,
                        "SET GLOBAL binlog_checksum = CRC32", insert_event}),
            2);
  EXPECT_EQ(wakeups_of({"SET binlog_format = STATEMENT", insert_event}), 1);
  EXPECT_EQ(
      wakeups_of({"XA START 'a'", insert_event, "XA END 'a'", "XA PREPARE 'a'", "XA COMMIT 'a'"}),
      2);
  if (runs_on_mysql()) {
    EXPECT_EQ(wakeups_of({"SET binlog_transaction_compression = ON", insert_event}), 1);
    EXPECT_EQ(
        wakeups_of({"SET binlog_row_value_options = PARTIAL_JSON",
                    "INSERT INTO other (document) VALUES (json_array(1, repeat('x', 99)))",
                    "UPDATE other SET document = json_set(document, '$[0]', 2) WHERE text IS NULL",
                    insert_event}),
        1);
  } else {
    EXPECT_EQ(wakeups_of({"SET GLOBAL log_bin_compress = ON", insert_event,
                          "SET GLOBAL log_bin_compress = OFF"}),
              1);
  }
}

TEST_F(MariadbBinlog, Heartbeats_keep_a_stream_open_and_silence_ends_it) {
  for (const auto* tls : {"?tls=off", "?tls=preferred"}) {
    ChaosProxy proxy(server().port());
    BinlogStream stream(options_for(database_ + tls, proxy.port()));
    ASSERT_TRUE(stream.open(2s, Deadline::after(1min)));
    for (int records = 0; records < 4; ++records)
      ASSERT_TRUE(stream.next()) << tls;

    proxy.tell("down drop");

    const auto guard = Deadline::after(20s);
    while (stream.next() && !guard.passed()) {
    }
    EXPECT_FALSE(guard.passed()) << tls;
  }
}

TEST_F(MariadbBinlog, The_waker_skips_a_huge_record_and_wakes_for_what_it_has_missed) {
  struct : Observer {
    void notice(const Notice& /*notice*/) override { ++notices; }
    int notices = 0;
  } observer;
  std::atomic<int> wakeups = 0;
  const auto waker = make_mariadb_waker(options_for(database_));
  waker->start([&] { ++wakeups; }, observer);
  ASSERT_TRUE(comes_true([&] { return wakeups == 1; }));

  sql_->run(insert_huge_row);
  ASSERT_TRUE(comes_true([&] { return wakeups == 3; }));  // One stream ends, and one begins.
  EXPECT_TRUE(waker->is_listening());
  sql_->run(insert_event);
  EXPECT_TRUE(comes_true([&] { return wakeups == 4; }));

  waker->stop();
  EXPECT_FALSE(waker->is_listening());
  EXPECT_EQ(observer.notices, 1);
}

TEST_F(MariadbBinlog, A_database_that_the_log_leaves_out_is_reported) {
  const auto diagnosis = examine_mariadb_log(options_for("mysql"), Deadline::after(1min)).value();
  ASSERT_EQ(diagnosis.findings.size(), 1U);
  EXPECT_EQ(diagnosis.findings[0].code, "wal_unsupported");
}

TEST(MariadbBinlogFilter, A_truncated_record_is_ignored) {
  BinlogFilter filter("shop", "outbox_events");
  for (std::size_t size = 0; size < 50; ++size) {
    for (const char type : {'\x02', '\x13', '\x1e'})
      EXPECT_FALSE(filter.may_insert(std::string(size, type)));
  }
}

}  // namespace
}  // namespace postrider::testing
