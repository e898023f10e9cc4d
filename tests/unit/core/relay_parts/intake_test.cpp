// How work comes into a relay: reading, routing, fairness and the turns at the store.
#include <set>

#include "unit/core/relay_parts/parts.hpp"

namespace postrider::core {
namespace {

using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST(EventReader, Nothing_is_read_without_room_or_without_a_route_that_wants_it) {
  Parts relay;
  relay.read_orders(1, 5);
  relay.event_reader.require_new();
  EXPECT_FALSE(relay.event_reader.wants_new());
  relay.answer(relay.send());
  EXPECT_TRUE(relay.event_reader.wants_new());
  relay.senders[0].set_blocked(true);
  EXPECT_FALSE(relay.event_reader.wants_new());
}

TEST(EventReader, Events_in_memory_or_in_a_commit_are_not_accepted_again) {
  Parts relay;
  relay.read_orders(1, 2);
  relay.answer({relay.send().at(0)});
  relay.event_reader.on_gained(Partition(1), ReadMark());
  relay.read_orders(1, 3);
  EXPECT_EQ(relay.pass.report().claimed, 3U);
  EXPECT_EQ(relay.send().at(0).event->seq, Seq(3));
}

TEST(DeliveryReader, A_known_row_and_those_behind_it_are_not_accepted) {
  Parts relay;
  DueBatch batch;
  batch.deliveries = {relay.stored(1, "x"), relay.stored(2, "x"), relay.stored(3, "y")};
  std::vector known{batch.deliveries[0]};
  relay.router.add_stored(known);
  relay.delivery_reader.accept(batch);
  ASSERT_THAT(batch.deliveries, SizeIs(1));
  EXPECT_EQ(batch.deliveries[0].event->seq, Seq(3));
}

TEST(DeliveryReader, G6_the_rows_of_one_route_do_not_keep_another_from_being_polled) {
  for (const int crashes : {0, 2}) {
    Parts relay({route_named("a"), route_named("b")}, crashes);
    std::vector rows{relay.stored(1, "x")};
    relay.router.add_stored(rows);
    ASSERT_TRUE(relay.delivery_reader.wants_poll() && relay.delivery_reader.ask());
    EXPECT_THAT(relay.asked<action::TakeDue>().at(0).request.routes, ElementsAre("b"));
  }
}

TEST(DeliveryReader, After_crashes_no_poll_is_wanted_for_a_route_that_cannot_send) {
  Parts relay({route_named("a"), route_named("b")}, 2);
  std::vector rows{relay.stored(1, "x")};
  relay.router.add_stored(rows);
  relay.senders[1].set_blocked(true);
  EXPECT_FALSE(relay.delivery_reader.wants_poll());
}

TEST(OwedReader, The_routes_that_are_behind_take_turns) {
  Parts relay({route_named("a"), route_named("b"), route_named("c")});
  EXPECT_FALSE(relay.owed_reader.ask());
  relay.owed_reader.start_over(0);
  relay.owed_reader.start_over(2);
  for (const auto* route : {"c", "a", "c"}) {
    ASSERT_TRUE(relay.owed_reader.ask());
    EXPECT_EQ(relay.asked<action::TakeHeld>().at(0).request.owed.value().route, route);
  }
}

TEST(OwedReader, A_read_includes_what_is_not_committed_and_skips_what_is_in_memory) {
  Parts relay;
  relay.read_orders(1, 6);
  relay.parking.detach(0);
  ASSERT_TRUE(relay.owed_reader.ask());
  const auto owed = relay.asked<action::TakeHeld>().at(0).request.owed.value();
  EXPECT_THAT(owed.unsettled, SizeIs(6));
  EXPECT_THAT(owed.skipped, SizeIs(4));
}

TEST(Fairness, G6_a_route_that_fills_the_memory_is_moved_aside_after_the_timeout) {
  for (const int crashes : {0, 2}) {
    Parts relay({route_named("a"), route_taking("b", "mail")}, crashes);
    relay.read_orders(1, 9);
    relay.fairness.watch(2);
    EXPECT_FALSE(relay.fairness.parks(0) || relay.event_reader.has_room());
    relay.wait(relay.pass.options().settle_patience);
    relay.fairness.watch(2);
    relay.results.collect();
    EXPECT_TRUE(relay.fairness.parks(0) && relay.event_reader.has_room());
  }
}

TEST(Fairness, A_paused_route_is_moved_aside_only_if_another_could_work) {
  Parts relay({route_named("a"), route_taking("b", "mail")});
  relay.read_orders(1, 1);
  relay.senders[0].set_blocked(true);
  for (const bool other_is_paused : {true, false}) {
    relay.senders[1].set_blocked(other_is_paused);
    relay.fairness.park_paused_routes();
    EXPECT_NE(relay.events.backlog(0).is_behind(), other_is_paused);
  }
}

TEST(EventRouter, Each_name_gets_the_event_once) {
  Parts relay({route_named("a"), route_named("behind")});
  relay.routes.set_stored({route_named("a"), route_named("behind"), route_named("elsewhere")});
  relay.owed_reader.start_over(1);
  relay.read_orders(1, 1);
  EXPECT_EQ(relay.deliveries.all().size(), 1U);
  relay.answer(relay.send());
  EXPECT_THAT(relay.commit().owed, ElementsAre(Field(&OwedEvent::route, "behind"),
                                               Field(&OwedEvent::route, "elsewhere")));
}

TEST(EventRouter, An_event_that_no_route_takes_is_held_and_not_marked) {
  Parts relay({route_taking("a", "mail")});
  relay.read_orders(1, 1);
  const auto request = relay.commit();
  EXPECT_THAT(request.routed, IsEmpty());
  EXPECT_EQ(request.deliveries.at(0).status, DeliveryStatus::held);
}

StoreNeed first_served(Parts& relay, const std::set<StoreNeed>& needs) {
  auto last = StoreNeed::backoff;
  relay.turns.offer(needs.contains(StoreNeed::held_events),
                    [&](StoreNeed need) { return needs.contains(last = need); });
  return last;
}

TEST(StoreTurns, Commits_new_events_and_owed_events_alternate_while_all_have_work) {
  using enum StoreNeed;
  Parts relay;
  const std::set busy{commit, new_events, owed_events, position};
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(first_served(relay, busy), commit);
    relay.turns.on_commit_answered();
    EXPECT_EQ(first_served(relay, busy), new_events);
    relay.turns.on_new_events_read();
    EXPECT_EQ(first_served(relay, busy), owed_events);
  }
}

TEST(StoreTurns, Leases_come_first_and_held_events_before_new_ones) {
  using enum StoreNeed;
  Parts relay;
  relay.turns.on_commit_answered();
  EXPECT_EQ(first_served(relay, {leases, backoff, overdue_position, commit}), leases);
  EXPECT_EQ(first_served(relay, {held_events, new_events}), held_events);
}

}  // namespace
}  // namespace postrider::core
