// Marking long runs of events without reading them, and releasing all leases at once.

#include <algorithm>
#include <thread>

#include "conformance/store_builders.hpp"
#include "store/mariadb/outbox/mariadb_lease.hpp"
#include "store/mariadb/outbox/mariadb_settle.hpp"
#include "stores/mariadb_database.hpp"
#include "support/patience.hpp"

namespace postrider::testing {
namespace {

using store::mariadb::MariadbConnection;
using store::mariadb::Marking;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class MariadbMarking : public ::testing::Test {
 protected:
  void SetUp() override {
    if (lacks_mariadb()) return;
    database_ = std::make_unique<MariadbDatabase>();
    session_ = database_->open_session();
    store_ = database_->open_store();
    connection_ = std::make_unique<MariadbConnection>(database_->options());
    relay_ = std::make_unique<Claimant>(*store_, clock_);
    relay_->lease();
  }

  /// Writes events in one statement, so that their numbers are consecutive.
  void write(std::size_t count) { add(*store_, order_events("1", count)); }

  /// Claims all committed events into `events_`, and returns the request that routes them.
  SettleRequest routing_all() {
    auto claim = relay_->claim_request({ReadMark()});
    claim.limit = 10'000;
    events_ = relay_->claim(claim).events;
    auto request = relay_->settle_request();
    for (const auto& claimed : events_)
      request = routing(std::move(request), claimed);
    return request;
  }

  [[nodiscard]] Seq seq(std::size_t index) const { return events_.at(index).event->seq; }
  [[nodiscard]] std::string number(std::size_t index) const {
    return std::to_string(seq(index).value());
  }

  [[nodiscard]] std::vector<std::string> unrouted_payloads() const {
    return session_->rows("SELECT payload FROM outbox_events WHERE routed_at IS NULL ORDER BY seq");
  }

  /// Settles on `connection_`, where a run that does not match is an error.
  Result<SettleResult> settle_by_runs(const SettleRequest& request) {
    return connection_->write(
        soon(), [&] { return apply_settle(*connection_, request, Marking::by_runs); });
  }

  /// The number of UPDATE statements that `connection_` has run.
  std::int64_t updates() {
    expect_ok(connection_->ready(soon()));
    auto row = connection_->query("SHOW SESSION STATUS LIKE 'Com_update'");
    return row.next() ? row.integer(1) : -1;
  }

  ManualClock clock_;
  std::unique_ptr<MariadbDatabase> database_;
  std::unique_ptr<MariadbSession> session_;
  std::unique_ptr<Store> store_;
  std::unique_ptr<MariadbConnection> connection_;
  std::unique_ptr<Claimant> relay_;
  std::vector<ClaimedEvent> events_;
};

#define NEEDS_DATABASE_TO_MARK() \
  if (database_ == nullptr) return

TEST_F(MariadbMarking, Long_runs_get_a_statement_each_and_all_other_events_share_one) {
  NEEDS_DATABASE_TO_MARK();
  write(2200);
  auto request = routing_all();
  // Runs of 2,150, 9 and 39 events remain, and the first is too long for one statement.
  std::erase_if(request.routed, [&](const RoutedEvent& event) {
    return event.seq == seq(2150) || event.seq == seq(2160);
  });
  std::ranges::reverse(request.routed);
  request.deliveries.push_back(delivery_of(events_.at(7)));

  const auto settled = value_of(settle_by_runs(request));

  EXPECT_THAT(settled.stale_events, IsEmpty());
  EXPECT_EQ(updates(), 3);
  EXPECT_THAT(session_->rows("SELECT seq FROM outbox_events WHERE routed_at IS NULL ORDER BY seq"),
              ElementsAre(number(2150), number(2160)));
  EXPECT_THAT(session_->rows("SELECT event_seq FROM outbox_deliveries"), ElementsAre(number(7)));
}

TEST_F(MariadbMarking, Late_commits_next_to_a_run_are_neither_awaited_nor_marked) {
  NEEDS_DATABASE_TO_MARK();
  const auto late = database_->open_session();
  late->run("START TRANSACTION");
  for (const std::string payload : {"between", "behind"}) {
    write(120);
    late->run("INSERT INTO outbox_events (type, payload) VALUES ('x', '" + payload + "')");
  }
  const auto request = routing_all();
  // This is the default from MariaDB 11.6 on. Servers that lack the setting refuse it.
  expect_ok(connection_->ready(soon()));
  static_cast<void>(connection_->query("SET innodb_snapshot_isolation = 1").run());

  EXPECT_THAT(value_of(settle_by_runs(request)).stale_events, IsEmpty());
  late->run("COMMIT");

  EXPECT_THAT(unrouted_payloads(), ElementsAre("between", "behind"));
}

TEST_F(MariadbMarking, A_number_that_a_restore_gave_to_another_event_stays_unrouted) {
  NEEDS_DATABASE_TO_MARK();
  write(120);
  auto request = routing_all();
  request.deliveries = {delivery_of(events_.at(59)), delivery_of(events_.at(60))};
  session_->run("DELETE FROM outbox_events WHERE seq = " + number(60));
  session_->run("SET @postrider_import = 'on'");
  session_->run("INSERT INTO outbox_events (seq, type, payload) VALUES (" + number(60) +
                ", 'x', 'restored')");

  EXPECT_THAT(relay_->settle(request).stale_events, ElementsAre(seq(60)));

  EXPECT_THAT(unrouted_payloads(), ElementsAre("restored"));
  EXPECT_THAT(session_->rows("SELECT event_seq FROM outbox_deliveries"), ElementsAre(number(59)));
}

TEST_F(MariadbMarking, Only_the_events_of_a_run_that_are_routed_or_purged_are_stale) {
  NEEDS_DATABASE_TO_MARK();
  write(120);
  const auto request = routing_all();
  session_->run("DELETE FROM outbox_events WHERE seq = " + number(10));
  session_->run("UPDATE outbox_events SET routed_at = '2020-01-01' WHERE seq = " + number(20));
  session_->run("INSERT INTO outbox_events (type, payload) VALUES ('x', 'unread')");

  EXPECT_THAT(relay_->settle(request).stale_events, ElementsAre(seq(10), seq(20)));
  // A commit in doubt is repeated with the same time.
  EXPECT_THAT(relay_->settle(request).stale_events, SizeIs(120));

  EXPECT_THAT(unrouted_payloads(), ElementsAre("unread"));
  EXPECT_THAT(session_->rows("SELECT seq FROM outbox_events WHERE routed_at = '2020-01-01'"),
              ElementsAre(number(20)));
}

TEST_F(MariadbMarking, An_event_that_another_relay_marks_during_the_settle_gets_no_delivery) {
  NEEDS_DATABASE_TO_MARK();
  write(120);
  auto request = routing_all();
  request.deliveries.push_back(delivery_of(events_.at(60)));
  const auto other = database_->open_session();
  other->run("START TRANSACTION");
  other->run("UPDATE outbox_events SET routed_at = utc_timestamp(6) WHERE seq = " + number(60));

  SettleResult result;
  std::thread settling([&] { result = relay_->settle(request); });
  // A lock on the event before it shows that the settle has reached the locked row.
  const auto probe =
      "SELECT seq FROM outbox_events WHERE seq = " + number(59) + " FOR UPDATE NOWAIT";
  EXPECT_TRUE(comes_true([&] { return session_->refusal(probe) != 0; }));
  other->run("COMMIT");
  settling.join();

  EXPECT_THAT(result.stale_events, ElementsAre(seq(60)));
  EXPECT_THAT(unrouted_payloads(), IsEmpty());
  EXPECT_EQ(session_->run("SELECT count(*) FROM outbox_deliveries"), "0");
}

TEST_F(MariadbMarking, One_statement_releases_all_leases_but_those_with_an_old_token) {
  NEEDS_DATABASE_TO_MARK();
  // The new token of partition 5 is one that the relay holds for another partition.
  session_->run("UPDATE outbox_partitions SET oldest_version = NULL");  // It allows any lease.
  session_->run("UPDATE outbox_partitions SET token = token + 1 WHERE `partition` = 9");
  const auto grant = relay_->lease();
  session_->run(
      "UPDATE outbox_partitions SET token = token + 1, owner = 'relay-2' WHERE `partition` = 5");
  ASSERT_THAT(grant.leases, SizeIs(64));

  expect_ok(
      connection_->write(soon(), [&] { return release_leases(*connection_, relay_->leases()); }));

  EXPECT_EQ(updates(), 1);
  EXPECT_THAT(session_->rows("SELECT `partition` FROM outbox_partitions WHERE owner IS NOT NULL"),
              ElementsAre("5"));
}

}  // namespace
}  // namespace postrider::testing
