// Owed events and route leases in each store: what they cost, and that they are fenced.

#include <gmock/gmock.h>

#include "conformance/store_builders.hpp"
#include "stores/cost/cost_suite.hpp"

namespace postrider::testing {
namespace {

class OwedEvents : public ::testing::Test {
 protected:
  static constexpr std::size_t page_size = 200;

  void SetUp() override {
    if (database_ == nullptr) GTEST_SKIP() << "the server is not installed";
    database_->reset();
    store_ = database_->open_store();
    reader_ = std::make_unique<Claimant>(*store_, clock_, "reader");
    reader_->lease();
  }

  void write(int count) const {
    database_->run("INSERT INTO outbox_events (type) SELECT 'x' FROM " + numbers_to(count));
  }

  static OwedEvent owed_event(const ClaimedEvent& claimed, Partition lease) {
    return {"out", claimed.event->seq, lease, claimed.partition, claimed.event->created_at};
  }

  /// Routes all events, owes every `step`-th to the route "out", and returns the last settle.
  [[nodiscard]] SettleRequest owe_every(int step) const {
    for (ReadMark mark;;) {
      auto claim = reader_->claim_request({mark});
      claim.limit = page_size;
      const auto batch = reader_->claim(claim);
      auto settle = reader_->settle_request();
      for (const auto& claimed : batch.events) {
        settle = routing(std::move(settle), claimed);
        if (claimed.event->seq.value() % step == 0)
          settle.owed.push_back(owed_event(claimed, claimed.partition));
      }
      reader_->settle(settle);
      if (!batch.more) return settle;
      mark = batch.mark;
    }
  }

  [[nodiscard]] HeldBatch read_page(Seq after = {}) const {
    auto request = reader_->held_request();
    request.after = after;
    request.limit = page_size;
    request.owed = OwedRequest{"out", {}, {}};
    return reader_->held(request);
  }

  /// Returns the number of events that it has read and cleared.
  [[nodiscard]] std::size_t catch_up() const {
    std::size_t events = 0;
    for (std::optional<Seq> after = Seq(); after;) {
      const auto page = read_page(*after);
      auto settle = reader_->settle_request();
      for (const auto& each : page.events)
        settle.cleared.push_back(owed_event(each.claimed, each.claimed.partition));
      reader_->settle(settle);
      events += page.events.size();
      after = page.more_after;
    }
    return events;
  }

  [[nodiscard]] RouteGrant lease_routes(Store& of, const std::string& owner,
                                        RouteLeaseRequest routes, milliseconds time) const {
    const LeaseRequest request{owner, time, 0, clock_.wall(), std::move(routes)};
    return value_of(of.lease(request, soon())).routes.value_or(RouteGrant());
  }

  CountedDatabase* database_ = shared_counted_database();
  ManualClock clock_;
  std::unique_ptr<Store> store_;
  std::unique_ptr<Claimant> reader_;
};

TEST_F(OwedEvents, Catching_up_reads_no_more_than_the_first_reading_did) {
  write(3000);
  database_->start_count();
  (void)owe_every(1);
  const auto first_reading = database_->end_count();
  EXPECT_LE(std::stoi(database_->run("SELECT count(*) FROM outbox_owed")), 3000 / 60 + 1);

  database_->start_count();
  EXPECT_EQ(catch_up(), 3000U);

  const auto second_reading = database_->end_count();
  RecordProperty("first_reading", std::to_string(first_reading));
  RecordProperty("second_reading", std::to_string(second_reading));
  EXPECT_LE(second_reading, first_reading);
  EXPECT_EQ(database_->run("SELECT count(*) FROM outbox_owed"), "0");
}

TEST_F(OwedEvents, A_sparse_backlog_is_read_whole_and_a_repeated_settle_owes_nothing_again) {
  write(1000);
  const auto last = owe_every(50);
  ASSERT_FALSE(last.owed.empty());
  EXPECT_EQ(catch_up(), 20U);

  (void)store_->settle(last, soon());

  EXPECT_EQ(catch_up(), 0U);
}

TEST_F(OwedEvents, The_former_holder_of_a_route_lease_clears_nothing) {
  write(1);
  (void)owe_every(1);
  const auto claimed = read_page().events.at(0).claimed;
  const auto other = database_->open_store();
  const RouteLeaseRequest serving{{"out"}, {}};
  const std::chrono::seconds brief(1);
  EXPECT_TRUE(lease_routes(*other, "first", serving, brief).leased.empty());
  EXPECT_EQ(lease_routes(*store_, "reader", {{}, {"out"}}, Claimant::lease_time).leased.size(), 1U);
  const auto first = lease_routes(*other, "first", serving, brief).leases.at(0).lease;
  EXPECT_TRUE(lease_routes(*other, "second", serving, brief).leases.empty());
  clock_.advance(2 * brief);
  const auto second = lease_routes(*other, "second", serving, brief).leases.at(0);
  EXPECT_EQ(second.suspicion.crashes, 1);

  SettleRequest settle;
  settle.leases = {first};
  settle.cleared = {owed_event(claimed, first.partition)};
  settle.suspicions = {{first.partition, {2, Seq(1)}}};
  EXPECT_THAT(value_of(other->settle(settle, soon())).lost,
              ::testing::ElementsAre(first.partition));
  EXPECT_EQ(read_page().events.size(), 1U);

  settle.leases = {second.lease};
  EXPECT_TRUE(value_of(other->settle(settle, soon())).lost.empty());
  EXPECT_TRUE(read_page().events.empty());
  EXPECT_EQ(lease_routes(*other, "second", serving, brief).leases.at(0).suspicion,
            (Suspicion{2, Seq(1)}));
}

}  // namespace
}  // namespace postrider::testing
