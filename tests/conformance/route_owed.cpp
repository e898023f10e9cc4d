// What a store promises about the events that a route is owed.

#include "conformance/route_conformance.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr std::size_t events_of_three_rows = 130;  // A SQL row has the bits of 60 numbers.

TEST_P(RouteConformance, An_owed_event_is_routed_and_is_found_again_whole) {
  auto reader = relay("reader");
  reader.lease();
  auto written = order_event("1", std::string("\0\xff", 2));
  written.headers = {{"trace", "00-ab"}};
  add(reader.store(), {written});
  const auto events = reader.claim().events;

  reader.settle(reader.owing(events));

  EXPECT_THAT(reader.claim().events, IsEmpty());
  const auto batch = reader.read(reader.owed_request());
  ASSERT_THAT(batch.events, SizeIs(1));
  const auto& found = batch.events[0].claimed;
  EXPECT_EQ(found.partition, events.at(0).partition);
  EXPECT_EQ(found.event->id, written.id);
  EXPECT_EQ(found.event->payload, written.payload);
  EXPECT_EQ(found.event->headers, written.headers);
  EXPECT_EQ(reader.owed(), seqs_of(events)) << "reading has changed it";
}

TEST_P(RouteConformance, Each_route_is_owed_its_own_events) {
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(3);
  reader.settle(reader.owing(events, {"out", "search"}));

  reader.settle(reader.clearing(events.at(1)));

  EXPECT_EQ(reader.owed(), seqs_of({events[0], events[2]}));
  EXPECT_EQ(reader.owed("search"), seqs_of(events));
  EXPECT_THAT(reader.owed("other"), IsEmpty());
}

TEST_P(RouteConformance, Pages_of_owed_events_are_in_order_and_leave_none_out) {
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(events_of_three_rows);
  reader.settle(reader.owing(events));

  std::vector<Seq> found;
  auto request = reader.owed_request();
  request.limit = 50;
  for (std::optional<Seq> after = Seq(); after && found.size() <= events.size();) {
    request.after = *after;
    const auto page = reader.read(request);
    EXPECT_LE(page.events.size(), request.limit);
    for (const auto seq : seqs_of(page))
      found.push_back(seq);
    after = page.more_after;
  }

  EXPECT_EQ(found, seqs_of(events));
}

TEST_P(RouteConformance, A_page_that_is_cut_by_bytes_has_an_event_and_says_where_to_go_on) {
  auto reader = relay("reader");
  reader.lease();
  add(reader.store(), {order_event("1", std::string(1000, 'x'))});
  add(reader.store(), {order_event("1", std::string(1000, 'y')), order_event("1")});
  const auto events = reader.claim().events;
  reader.settle(reader.owing(events));
  auto request = reader.owed_request();
  request.bytes = 10;

  const auto page = reader.read(request);

  EXPECT_THAT(seqs_of(page), ElementsAre(events.at(0).event->seq));
  request = reader.owed_request();
  request.after = page.more_after.value_or(events.back().event->seq);
  EXPECT_EQ(seqs_of(reader.read(request)), seqs_of({events[1], events[2]}));
}

TEST_P(RouteConformance, A_read_skips_what_the_relay_has_and_adds_what_it_will_owe) {
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(4);
  const auto seqs = seqs_of(events);
  reader.settle(reader.owing({events.at(0), events.at(1)}));
  auto request = reader.owed_request();
  request.owed = OwedRequest{"out", {seqs.at(0)}, {seqs.at(3)}};

  EXPECT_THAT(seqs_of(reader.read(request)), ElementsAre(seqs[1], seqs[3]));
}

TEST_P(RouteConformance, Owed_events_of_other_partitions_are_passed_over) {
  auto reader = relay("reader");
  const auto partitions = reader.lease().partitions;
  for (const auto& order : one_order_per_partition(partitions, partitions > 1 ? 2 : 1))
    add(reader.store(), {order_event(order)});
  const auto events = reader.claim().events;
  reader.settle(reader.owing(events));
  auto request = reader.owed_request();
  request.partitions = {events.back().partition};

  EXPECT_THAT(seqs_of(reader.read(request)), ElementsAre(events.back().event->seq));
}

TEST_P(RouteConformance, A_repeated_settle_does_not_owe_a_cleared_event_again) {
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(2);
  const auto owing = reader.owing(events);
  reader.settle(owing);
  reader.settle(reader.clearing(events.at(0)));

  EXPECT_EQ(reader.settle(owing).stale_events, seqs_of(events));
  reader.settle(reader.clearing(events.at(0)));

  EXPECT_THAT(reader.owed(), ElementsAre(events.at(1).event->seq));
}

TEST_P(RouteConformance, An_event_that_one_settle_owes_and_clears_is_not_owed) {
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(2);
  auto request = reader.owing(events);
  request.cleared = reader.clearing(events.at(0)).cleared;

  reader.settle(request);

  EXPECT_THAT(reader.owed(), ElementsAre(events.at(1).event->seq));
}

TEST_P(RouteConformance, An_owed_event_that_has_become_a_retry_holds_back_its_successor) {
  auto reader = relay("reader");
  reader.lease();
  const auto events = reader.write(2);
  reader.settle(reader.owing(events));
  auto request = reader.clearing(events.at(0));
  request.deliveries = {delivery_of(events[0], due_in(std::chrono::hours(1)))};

  reader.settle(request);

  const auto batch = reader.read(reader.owed_request());
  EXPECT_THAT(seqs_of(batch), ElementsAre(events.at(1).event->seq));
  EXPECT_THAT(batch.open_heads,
              ElementsAre(OpenHead{"out", request.deliveries[0].ordering_key.value_or("")}));
}

TEST_P(RouteConformance, A_former_owner_neither_owes_nor_clears_and_its_claim_says_so) {
  auto former = relay("former");
  former.lease();
  const auto events = former.write(2);
  former.settle(former.owing({events.at(0)}));
  clock_.advance(2 * Claimant::lease_time);
  auto next = relay("next");
  next.lease();

  EXPECT_THAT(former.claim().lost, SizeIs(former.leases().size()));
  EXPECT_THAT(former.settle(former.owing({events.at(1)})).lost, ::testing::Not(IsEmpty()));
  EXPECT_THAT(former.settle(former.clearing(events[0])).lost, ::testing::Not(IsEmpty()));

  EXPECT_THAT(next.owed(), ElementsAre(events[0].event->seq));
  EXPECT_THAT(next.claim().lost, IsEmpty());
}

TEST_P(RouteConformance, A_new_owner_is_told_which_routes_are_owed_events) {
  auto former = relay("former");
  former.lease();
  const auto events = former.write(1);
  former.settle(former.owing(events, {"out", "search", "sent"}));
  former.settle(former.clearing(events.at(0), "sent"));
  EXPECT_THAT(former.lease({.served = {}, .lacked = {}, .lists_owed = true}).owed,
              ElementsAre("out", "search"));
  former.release();

  EXPECT_THAT(relay("next").lease().owed, ElementsAre("out", "search"));
}

}  // namespace
}  // namespace postrider::testing
