// How many rows the server reads to find the due deliveries of one busy aggregate, with the
// statement for a database before step 019. The folder tests/stores/cost counts the others.

#include "store/mariadb/outbox/mariadb_due.hpp"

#include "conformance/store_builders.hpp"
#include "stores/mariadb_database.hpp"

namespace postrider::testing {
namespace {

using ::testing::SizeIs;

class MariadbDue : public ::testing::Test {
 protected:
  static constexpr std::int64_t events = 3000;
  static constexpr std::int64_t completed = 1000;
  /// A search through the earlier rows of the key, once for every row, reads about a thousand.
  static constexpr std::int64_t most_reads_per_event = 15;

  void SetUp() override {
    if (lacks_mariadb()) return;
    database_ = std::make_unique<MariadbDatabase>();
    session_ = database_->open_session();
    add(*database_->open_store(), order_events("1", events));
    add_backlog("orders");
    change_first(completed, "status = 'completed', finished_at = available_at");
  }

  void add_backlog(const std::string& route) {
    session_->run(
        "INSERT INTO outbox_deliveries (id, event_seq, event_id, route, slot, ordering_key, status,"
        " retry_delays, timeout_ms, available_at, failure_detail) SELECT uuid(), seq, id, '" +
        route + "', slot, 'order/1', 'pending', '[]', 1000, '2020-01-01', '' FROM outbox_events");
  }

  void change_first(std::int64_t count, const std::string& assignments) {
    session_->run("UPDATE outbox_deliveries SET " + assignments +
                  " WHERE status = 'pending' ORDER BY event_seq LIMIT " + std::to_string(count));
  }

  DueBatch read_cheaply() {
    store::mariadb::MariadbConnection connection(database_->options());
    EXPECT_TRUE(connection.ready(soon()));
    DueRequest request{.partitions = {},
                       .routes = {"orders"},
                       .limit = 1000,
                       .bytes = 1U << 30U,
                       .now = std::nullopt};
    for (int partition = 0; partition < connection.partitions(); ++partition)
      request.partitions.emplace_back(partition);
    auto batch = scan_due(connection, request).value();

    std::int64_t reads = 0;
    const auto counters = connection.prepare("reads",
                                             "SHOW SESSION STATUS WHERE Variable_name RLIKE "
                                             "'^Handler_(read|icp_attempts)'");
    while (counters->next())
      reads += counters->integer(1);
    EXPECT_GT(reads, 0);
    EXPECT_LT(reads, events * most_reads_per_event);
    return batch;
  }

  std::unique_ptr<MariadbDatabase> database_;
  std::unique_ptr<MariadbSession> session_;
};

TEST_F(MariadbDue, A_backlog_that_is_due_takes_a_few_reads_per_row) {
  const auto batch = read_cheaply();

  EXPECT_THAT(batch.deliveries, SizeIs(1000));
  EXPECT_TRUE(batch.more);
}

TEST_F(MariadbDue, A_backlog_behind_a_retry_takes_a_few_reads_per_row) {
  change_first(1, "available_at = '2999-01-01'");

  const auto batch = read_cheaply();

  EXPECT_THAT(batch.deliveries, SizeIs(0));
  EXPECT_FALSE(batch.more);
  EXPECT_TRUE(batch.next_in);
}

TEST_F(MariadbDue, A_backlog_behind_a_dead_letter_takes_a_few_reads_per_row) {
  change_first(1, "status = 'failed', finished_at = available_at, failure_code = 'rejected'");

  const auto batch = read_cheaply();

  EXPECT_THAT(batch.deliveries, SizeIs(0));
  EXPECT_FALSE(batch.more);
}

TEST_F(MariadbDue, A_backlog_behind_skipped_dead_letters_takes_a_few_reads_per_row) {
  change_first(1000,
               "status = 'failed', on_failed = 'skip', finished_at = available_at,"
               " failure_code = 'rejected'");

  EXPECT_THAT(read_cheaply().deliveries, SizeIs(1000));
}

TEST_F(MariadbDue, A_backlog_beside_a_longer_one_of_another_route_takes_a_few_reads_per_row) {
  add_backlog("audit");

  EXPECT_THAT(read_cheaply().deliveries, SizeIs(1000));
}

TEST_F(MariadbDue, A_backlog_before_scheduled_deliveries_takes_a_few_reads_per_row) {
  change_first(events, "available_at = '2999-01-01'");
  change_first(500, "available_at = '2020-01-01'");

  const auto batch = read_cheaply();

  EXPECT_THAT(batch.deliveries, SizeIs(500));
  EXPECT_FALSE(batch.more);
  EXPECT_TRUE(batch.next_in);
}

}  // namespace
}  // namespace postrider::testing
