// What a relay knows: its pass, its routes and its leases.
#include "unit/core/relay_parts/parts.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::SizeIs;

TEST(RelayPass, An_error_ends_with_its_pass) {
  Parts relay;
  relay.pass.report_next_due(2s);
  relay.pass.report_next_due(5s);
  relay.pass.fail(store_error(Disposition::retry));
  EXPECT_FALSE(relay.pass.goes_on());
  relay.pass.end();
  const auto done = relay.asked<action::Done>().at(0);
  EXPECT_TRUE(done.error);
  EXPECT_EQ(done.report.next_due_in, 2s);
  relay.pass.begin(false);
  EXPECT_TRUE(relay.pass.goes_on());
  EXPECT_FALSE(relay.pass.report().next_due_in);
}

TEST(RelayPass, The_number_of_a_route_lease_is_not_logged_as_a_partition) {
  Parts relay;
  Notice notice;
  notice.partition = Partition(RouteLeaseRequest::first_number);
  relay.pass.notify(notice);
  EXPECT_FALSE(relay.asked<action::Notify>().at(0).notice.partition);
}

TEST(RelayRoutes, A_name_keeps_its_index_while_stored_routes_come_and_go) {
  RelayRoutes routes({route_named("own")});
  EXPECT_TRUE(routes.set_stored({route_named("x"), route_named("y")}));
  EXPECT_TRUE(routes.set_stored({route_named("y")}));
  EXPECT_EQ(routes.stored().at(0).index, 2U);
  EXPECT_EQ(routes.name(1), "x");
  EXPECT_THAT(routes.lacked(), ElementsAre("y"));
  EXPECT_FALSE(routes.find_own("y"));
}

TEST(RelayRoutes, A_stored_version_widens_an_own_route_and_is_not_lacked) {
  RelayRoutes routes({route_taking("own", "order.paid")});
  EXPECT_FALSE(routes.any_takes(event_of(1, "1")));
  EXPECT_FALSE(routes.set_stored({route_named("own")}));
  EXPECT_TRUE(routes.stored_version_takes(routes.own().at(0), event_of(1, "1")));
}

TEST(RelayLeases, A_lease_runs_from_when_it_was_asked_for) {
  Parts relay;
  const auto asked_at = relay.pass.now();
  relay.wait(relay.pass.options().lease_time - 1ms);
  relay.leases.on_renewed({{}, asked_at});
  EXPECT_TRUE(relay.leases.may_send());
  relay.wait(1ms);
  EXPECT_FALSE(relay.leases.may_send());
}

TEST(RelayLeases, A_refused_token_stops_all_sending_and_is_still_released) {
  Parts relay;
  relay.leases.on_refused({Partition(0)});
  relay.leases.drop(Partition(0));
  EXPECT_FALSE(relay.leases.may_send());
  EXPECT_TRUE(relay.leases.requires_grant());
  EXPECT_EQ(relay.leases.to_release().at(0).owner, "owner");
}

TEST(RelayLeases, A_partition_beyond_the_share_is_no_longer_read_and_is_then_released) {
  Parts relay;
  relay.leases.gain({{Partition(1), FencingToken(1)}, true, ReadMark()});
  Membership group;
  group.members = group.partitions = 2;
  EXPECT_THAT(relay.leases.follow_group(group), ElementsAre(Partition(1)));
  EXPECT_THAT(relay.leases.partitions_to_read(), ElementsAre(Partition(0)));
  EXPECT_THAT(relay.leases.ask({}, true), ElementsAre(Partition(1)));
  EXPECT_THAT(relay.asked<action::Lease>().at(0).release, SizeIs(1));
}

}  // namespace
}  // namespace postrider::core
