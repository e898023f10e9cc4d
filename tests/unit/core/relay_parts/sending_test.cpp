// How work leaves a relay: sending, results, commits, parking and the search after crashes.
#include "unit/core/relay_parts/parts.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

Outcome no_answer_in_time() {
  return Outcome::unknown("timed_out", "");
}

TEST(RouteSender, Only_the_heads_of_lanes_leave_and_only_within_the_window) {
  auto route = route_named("a");
  route.window = 2;
  Parts relay({route});
  relay.read({event_of(1, "x"), event_of(2, "x"), event_of(3, "y"), event_of(4, "z")});
  const auto sent = relay.send();
  ASSERT_THAT(sent, SizeIs(2));
  EXPECT_EQ(sent[1].event->seq, Seq(3));
  EXPECT_THAT(relay.send(), IsEmpty());
}

TEST(RouteSender, An_unanswered_message_is_at_fault_once_a_later_one_is_answered) {
  Parts relay;
  relay.read_orders(1, 2);
  const auto sent = relay.send();
  relay.answer({sent.at(0)}, no_answer_in_time());
  relay.read_orders(3, 3);
  EXPECT_THAT(relay.send(), IsEmpty());
  relay.answer({sent.at(1)});
  EXPECT_EQ(relay.commits.next().deliveries.at(0).attempts, 1);
  EXPECT_THAT(relay.send(), SizeIs(1));
}

TEST(RouteSender, An_unanswered_window_is_an_outage_until_the_relay_stands_by) {
  Parts relay;
  relay.read_orders(1, 2);
  relay.answer(relay.send(), no_answer_in_time());
  EXPECT_TRUE(relay.senders[0].circuit().down());
  EXPECT_THAT(relay.rows(), IsEmpty());
  relay.senders[0].stand_by();
  EXPECT_FALSE(relay.senders[0].is_paused());
  EXPECT_EQ(relay.asked<action::Notify>().back().notice.kind, NoticeKind::route_resumed);
}

TEST(RouteSender, G9_the_timeouts_of_a_former_owner_begin_no_outage) {
  Parts relay;
  relay.read_orders(1, 2);
  const auto sent = relay.send();
  relay.results.drop(Partition(0));
  relay.answer(sent, no_answer_in_time());
  EXPECT_FALSE(relay.senders[0].is_paused());
}

TEST(DeliveryResults, The_deliveries_behind_a_retry_become_rows_in_their_order) {
  Parts relay;
  relay.read({event_of(1, "x"), event_of(2, "x"), event_of(3, "x")});
  relay.answer(relay.send(), Outcome::refused("nacked", ""));
  relay.read({event_of(4, "x")});
  EXPECT_THAT(relay.rows(), ElementsAre(1, 2, 3, 4));
  EXPECT_TRUE(relay.deliveries.all().empty());
}

TEST(DeliveryResults, A_dead_letter_that_is_skipped_lets_its_lane_go_on) {
  auto route = route_named("a");
  route.on_failed = OnFailed::skip;
  Parts relay({route});
  relay.read({event_of(1, "x"), event_of(2, "x")});
  relay.answer(relay.send(), Outcome::rejected("http_400", ""));
  EXPECT_THAT(relay.rows(), ElementsAre(1));
  EXPECT_EQ(relay.send().at(0).event->seq, Seq(2));
}

TEST(Commits, G9_a_throttle_or_a_stop_of_a_route_is_fenced_and_is_dropped_with_its_lease) {
  auto route = route_named("a");
  route.one_address = true;
  for (const auto& outcome : {Outcome::throttled(1h, ""), Outcome::gone("")}) {
    Parts relay({route});
    relay.read_orders(1, 1);
    relay.answer(relay.send(), outcome);
    relay.commits.ask(relay.events);
    EXPECT_THAT(relay.asked<action::Settle>().at(0).request.leases, SizeIs(1));
    relay.commits.on_fenced();
    EXPECT_FALSE(relay.commits.empty());
    relay.commits.drop(Partition(0));
    EXPECT_TRUE(relay.commits.empty());
  }
}

TEST(Commits, A_commit_without_an_answer_is_repeated_unchanged_and_holds_the_position_back) {
  Parts relay;
  relay.read_orders(1, 2);
  const auto sent = relay.send();
  relay.answer({sent.at(0)});
  relay.commits.ask(relay.events);
  ASSERT_THAT(relay.asked<action::Settle>(), SizeIs(1));
  EXPECT_TRUE(relay.commits.on_failure(store_error(Disposition::in_doubt)));
  relay.answer({sent.at(1)});
  EXPECT_THAT(relay.commit().routed, SizeIs(1));
  EXPECT_FALSE(relay.commits.ask_for_position(true));
  EXPECT_EQ(relay.commit().routed.at(0).seq, Seq(2));
  EXPECT_TRUE(relay.commits.ask_for_position(true));
}

TEST(Parking, A_detached_route_is_owed_all_its_events_and_keeps_the_oldest_in_memory) {
  Parts relay;
  relay.read_orders(1, 6);
  relay.parking.detach(0);
  relay.results.collect();
  EXPECT_THAT(relay.commit().owed, SizeIs(6));
  EXPECT_THAT(relay.deliveries.all().ids(), ElementsAre(1, 2, 3, 4));
  EXPECT_EQ(relay.events.backlog(0).begin_read(), Seq(4));
}

TEST(Parking, A_lane_becomes_rows_from_its_head_on_while_that_is_in_flight) {
  Parts relay;
  relay.read({event_of(1, "x"), event_of(2, "x")});
  const auto sent = relay.send();
  relay.parking.store_lane(1);
  EXPECT_THAT(relay.rows(), ElementsAre(1, 2));
  EXPECT_EQ(relay.commit().deliveries.at(0).status, DeliveryStatus::dispatched);
  relay.answer(sent);
  EXPECT_EQ(relay.commit().updates.at(0).status, DeliveryStatus::completed);
}

TEST(CrashSearch, G6_each_event_is_named_first_and_the_routes_share_the_time) {
  Parts relay({route_taking("slow", "import"), route_taking("fast", "mail")}, 2);
  relay.read_orders(1, 3, "import");
  relay.read_orders(4, 8, "mail");
  relay.search.begin_round();
  std::vector<std::int64_t> order;
  while (order.size() < 8) {
    relay.search.send_next();
    relay.search.follow_round();
    ASSERT_TRUE(relay.in_flight.empty());
    order.push_back(relay.commit().suspicions.at(0).suspicion.probe_seq.value().value());
    relay.search.send_next();
    const auto submit = relay.asked<action::Submit>().at(0);
    EXPECT_EQ(submit.messages.at(0).event->seq, Seq(order.back()));
    relay.wait(submit.route == 0 ? 100ms : 40ms);
    relay.answer(submit.messages);
    relay.search.end_turn();
  }
  EXPECT_THAT(order, ElementsAre(1, 4, 5, 6, 2, 7, 8, 3));
  relay.search.follow_round();
  relay.commit();
  EXPECT_TRUE(relay.leases.crashes().calm());
}

}  // namespace
}  // namespace postrider::core
