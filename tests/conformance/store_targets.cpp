// What destinations have said: throttles of routes, and targets that are dead, moved or throttled.

#include <future>
#include <set>

#include "conformance/store_builders.hpp"

namespace postrider::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::IsEmpty;

// Without a lease, as a relay does when nothing else is to be settled.
void throttle(Claimant& relay, std::vector<Throttle> throttles) {
  auto request = relay.settle_request();
  request.leases.clear();
  request.throttles = std::move(throttles);
  relay.settle(request);
}

TEST_P(StoreConformance, A_throttle_binds_everybody_until_it_is_over_and_is_never_shortened) {
  Claimant relay(*store_, clock_);
  relay.lease();
  throttle(relay, {{"out", 5s}, {"audit", 7s}});
  throttle(relay, {{"out", 9s}, {"audit", 1s}});
  const auto other_store = harness_->open_store();
  Claimant other(*other_store, clock_, "relay-2");

  clock_.advance(2s);
  EXPECT_THAT(other.lease().throttles, ElementsAre(Throttle{"audit", 5s}, Throttle{"out", 7s}));
  clock_.advance(5s);
  EXPECT_THAT(other.lease().throttles, ElementsAre(Throttle{"out", 2s}));
}

TEST_P(StoreConformance, A_person_sees_a_throttle_and_can_end_it) {
  Claimant relay(*store_, clock_);
  relay.lease();
  throttle(relay, {{"out", 24h}, {"over", 0s}});
  const auto operations = harness_->open_operations();
  const auto now = clock_.wall();

  EXPECT_THAT(value_of(operations->status(now, soon())).throttles,
              ElementsAre(Throttle{"out", 24h}));
  EXPECT_FALSE(value_of(operations->route_resume("over", {"ann", ""}, now, soon())));
  EXPECT_TRUE(value_of(operations->route_resume("out", {"ann", ""}, now, soon())));
  EXPECT_THAT(relay.lease().throttles, IsEmpty());
}

TEST_P(StoreConformance, A_target_keeps_its_latest_record_and_only_a_throttle_ends_by_time) {
  const auto targets = harness_->open_targets();
  if (!targets) GTEST_SKIP() << "this store keeps no targets";
  const auto put = [&](TargetRecord record) {
    clock_.advance(1s);
    expect_ok(targets->put(record, clock_.wall(), soon()));
    record.since = clock_.wall();
    return record;
  };
  put({"bot", "1", TargetState::throttled, "flood", "e0", "", 1h});
  const auto blocked = put({"bot", "1", TargetState::dead, "blocked", "e1"});
  const auto moved = put({"bot", "-2", TargetState::moved, "migrated", "e2", "-1002"});
  const auto busy = put({"bot", "3", TargetState::throttled, "flood", "e3", "", 7s});
  const std::vector<std::string> asked{"1", "3", "4"};

  EXPECT_THAT(value_of(targets->find("bot", asked, clock_.wall(), soon())),
              ::testing::UnorderedElementsAre(blocked, busy));
  EXPECT_THAT(value_of(targets->find("other", asked, clock_.wall(), soon())), IsEmpty());
  EXPECT_THAT(value_of(targets->list(2, clock_.wall(), soon())), ElementsAre(busy, moved));
  clock_.advance(7s);
  EXPECT_THAT(value_of(targets->find("bot", asked, clock_.wall(), soon())), ElementsAre(blocked));
  EXPECT_THAT(value_of(targets->list(9, clock_.wall(), soon())), ElementsAre(moved, blocked));
}

TEST_P(StoreConformance, Reviving_a_target_is_audited_once_and_leaves_other_destinations_alone) {
  const auto targets = harness_->open_targets();
  if (!targets) GTEST_SKIP() << "this store keeps no targets";
  expect_ok(targets->put({"bot", "1"}, std::nullopt, soon()));
  expect_ok(targets->put({"other", "1"}, std::nullopt, soon()));

  EXPECT_TRUE(value_of(targets->revive("bot", "1", {"ann", "is back"}, std::nullopt, soon())));
  EXPECT_FALSE(value_of(targets->revive("bot", "1", {"ann", "is back"}, std::nullopt, soon())));

  EXPECT_THAT(value_of(targets->list(9, std::nullopt, soon())),
              ElementsAre(Field(&TargetRecord::destination, "other")));
  if (const auto audit = harness_->audit()) {
    EXPECT_THAT(*audit, ElementsAre(Field(&AuditedChange::action, "target_revive")));
  }
}

TEST_P(StoreConformance, Turns_of_a_pace_follow_each_other_and_unused_time_is_not_saved_up) {
  const auto targets = harness_->open_targets();
  if (!targets) GTEST_SKIP() << "this store keeps no targets";
  const auto reserve = [&](const std::string& destination) {
    return value_of(targets->reserve(destination, "pace", 40ms, clock_.wall(), soon())).count();
  };

  EXPECT_EQ(reserve("bot"), 0);
  EXPECT_EQ(reserve("other"), 0);
  clock_.advance(10ms);
  EXPECT_EQ(reserve("bot"), 30);
  EXPECT_EQ(reserve("bot"), 70);
  clock_.advance(1h);
  EXPECT_EQ(reserve("bot"), 0);
  EXPECT_EQ(reserve("bot"), 40);
}

TEST_P(StoreConformance, Turns_that_are_reserved_at_once_never_overlap) {
  const auto one = harness_->open_targets();
  if (!one) GTEST_SKIP() << "this store keeps no targets";
  const auto other = harness_->open_targets();
  const auto reserve_ten = [now = clock_.wall()](TargetStore* targets) {
    std::set<milliseconds> waits;
    for (int turn = 0; turn < 10; ++turn)
      waits.insert(value_of(targets->reserve("bot", "pace", 1s, now, Deadline::after(60s))));
    return waits;
  };

  auto of_other = std::async(std::launch::async, reserve_ten, other.get());
  auto waits = reserve_ten(one.get());
  waits.merge(of_other.get());

  EXPECT_EQ(waits.size(), 20U);
}

}  // namespace
}  // namespace postrider::testing
