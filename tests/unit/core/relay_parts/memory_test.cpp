// What a relay has in memory: events, deliveries and messages in flight.
#include <malloc.h>

#include "unit/core/relay_parts/parts.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::SizeIs;

Route job_route_with_key(const std::string& serial_key) {
  JobPolicy policy;
  policy.job = policy.queue = "stock";
  policy.serial_key = serial_key;
  auto route = job_route("stock", {"*"}, policy);
  route.job->serial_key = serial_key;
  return route;
}

void place_and_cancel(Parts& relay) {
  relay.read(
      {event_of(1, "7"), event_of(2, "7", "order.cancelled"), event_of(3, "8", "order.cancelled")});
}

TEST(OpenEvents, G4_a_job_with_a_serial_key_waits_for_its_predecessor_and_for_no_other_aggregate) {
  Parts relay({route_taking("a", "order.placed"), job_route_with_key("{aggregate_id}")});
  place_and_cancel(relay);
  EXPECT_THAT(relay.rows(), ElementsAre(3));
  relay.answer(relay.send());
  EXPECT_THAT(relay.rows(), ElementsAre(3, 1, 2));
}

TEST(OpenEvents, G4_the_jobs_of_an_app_keep_their_order_beside_a_route_that_never_answers) {
  Parts relay({route_taking("a", "order.placed")});
  relay.routes.set_stored({job_route_with_key("{aggregate_type}/{aggregate_id}")});
  place_and_cancel(relay);
  ASSERT_THAT(relay.send(), SizeIs(1));
  relay.wait(relay.pass.options().settle_patience);
  relay.parking.release_late_events();
  EXPECT_THAT(relay.rows(), ElementsAre(3, 1, 2));
}

TEST(OpenEvents, G4_the_rows_for_another_process_keep_their_order) {
  Parts relay({route_taking("a", "order.placed")});
  relay.leases.follow_route_rules(std::nullopt);
  relay.routes.set_stored({route_named("elsewhere")});
  place_and_cancel(relay);
  relay.answer(relay.send());
  EXPECT_THAT(relay.rows(), ElementsAre(3, 1, 2));
}

TEST(OpenEvents, A_job_without_a_serial_key_waits_for_no_other_event) {
  Parts relay({route_taking("a", "order.placed"), job_route_with_key("")});
  place_and_cancel(relay);
  EXPECT_THAT(relay.rows(), ElementsAre(2, 3));
}

TEST(OpenEvents, G25_small_events_on_many_routes_that_are_behind_stay_within_the_bound) {
  std::vector<Route> routes(100, route_named("a"));
  for (std::size_t route = 0; route < routes.size(); ++route)
    routes[route].name += std::to_string(route);
  RelayOptions options;
  options.batch_bytes = 8U << 20U;
  const auto before = mallinfo2().uordblks;
  Parts relay(routes, 0, options);
  int read = 0;
  for (; relay.event_reader.has_room(); read += 10)
    relay.read_orders(read + 1, read + 10);
  EXPECT_LT(read, 100);
  for (std::size_t route = 0; route < routes.size(); ++route)
    relay.parking.detach(route);
  EXPECT_EQ(relay.events.backlog(0).entries().size(), 40U);
  EXPECT_LT(mallinfo2().uordblks, before + 2 * options.batch_bytes);
}

TEST(OpenDeliveries, The_last_row_of_a_route_that_was_passed_over_brings_the_next_poll_forward) {
  Parts relay;
  std::vector rows{relay.stored(1, "1"), relay.stored(2, "2")};
  relay.router.add_stored(rows);
  relay.due.begin_round({}, {}, relay.pass.now() + 1h);
  relay.due.poll_after_rows(0);
  relay.results.forget(1);
  EXPECT_THAT(relay.deliveries.with_rows(), ElementsAre(2));
  EXPECT_GT(relay.due.due_at(), relay.pass.now());
  relay.results.forget(2);
  EXPECT_EQ(relay.due.due_at(), relay.pass.now());
}

TEST(OpenDeliveries, Later_deliveries_are_not_marked) {
  Parts relay;
  relay.read_orders(1, 1);
  relay.deliveries.mark_all();
  relay.read_orders(2, 3);
  relay.results.forget(2);
  EXPECT_TRUE(relay.deliveries.has_marked());
  relay.results.forget(1);
  EXPECT_FALSE(relay.deliveries.has_marked());
}

TEST(MessagesInFlight, A_message_counts_until_its_first_outcome_although_it_is_forgotten) {
  ByteBudget bytes(1024, {route_named("a")});
  MessagesInFlight in_flight(bytes, 1);
  RelayItem item;
  item.bytes = 400;
  const auto attempt = in_flight.add(1, item);
  in_flight.add_follower(attempt, 2, item);
  in_flight.forget_delivery(attempt);
  EXPECT_EQ(in_flight.awaited(), 0U);
  EXPECT_EQ(in_flight.messages(0) + in_flight.followers(0), 2U);
  EXPECT_FALSE(in_flight.has_room_for(item));
  EXPECT_FALSE(in_flight.remove(attempt).value().item);
  EXPECT_FALSE(in_flight.remove(attempt));
  EXPECT_EQ(in_flight.messages(0) + in_flight.followers(0), 0U);
  EXPECT_TRUE(in_flight.has_room_for(item));
}

}  // namespace
}  // namespace postrider::core
