// What a store promises about the lease of a route that an owner of partitions lacks.

#include "conformance/route_conformance.hpp"

namespace postrider::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;

RouteLeaseRequest lacking(std::string route) {
  return {{}, {std::move(route)}};
}

TEST_P(RouteConformance, A_route_that_no_owner_lacks_has_no_lease) {
  auto reader = relay("reader");
  EXPECT_THAT(reader.lease({{"out"}, {}}).leased, IsEmpty());
  auto standby = relay("standby");

  const auto grant = standby.lease({{"out"}, {"search"}});

  EXPECT_THAT(grant.leased, IsEmpty());
  EXPECT_THAT(standby.leases(), IsEmpty());
}

TEST_P(RouteConformance, One_process_gets_the_lease_of_a_lacked_route_and_renews_it) {
  auto reader = relay("reader");
  EXPECT_THAT(reader.lease(lacking("out")).leased, ElementsAre("out"));
  auto sender = relay("sender");
  auto other = relay("other");

  const auto first = sender.serve({"search", "out"});

  ASSERT_THAT(first.leases, SizeIs(1));
  EXPECT_TRUE(first.leases[0].gained);
  EXPECT_EQ(first.leases[0].lease.route, "out");
  EXPECT_EQ(first.leases[0].lease.partition, Partition(RouteLeaseRequest::first_number + 1));
  for (int renewal = 0; renewal < 3; ++renewal) {
    clock_.advance(Claimant::lease_time / 2);
    reader.lease(lacking("out"));
    EXPECT_THAT(other.serve({"out"}).leases, IsEmpty());
    const auto renewed = sender.serve({"search", "out"});
    ASSERT_THAT(renewed.leases, SizeIs(1));
    EXPECT_FALSE(renewed.leases[0].gained);
    EXPECT_EQ(renewed.leases[0].lease, first.leases[0].lease);
  }
}

TEST_P(RouteConformance, A_process_that_is_stopping_takes_no_route_lease) {
  auto reader = relay("reader");
  reader.lease(lacking("out"));

  const auto grant = relay("sender").lease({{"out"}, {}, false}, 0);

  EXPECT_THAT(grant.leased, ElementsAre("out"));
  EXPECT_THAT(grant.leases, IsEmpty());
}

TEST_P(RouteConformance, The_holder_of_a_route_lease_clears_events_without_a_partition) {
  auto reader = relay("reader");
  reader.lease(lacking("out"));
  const auto events = reader.write(2);
  reader.settle(reader.owing(events));
  auto sender = relay("sender");
  sender.serve({"out"});
  EXPECT_EQ(sender.owed(), seqs_of(events));

  EXPECT_THAT(sender.settle(sender.clearing(events.at(0))).lost, IsEmpty());

  EXPECT_THAT(sender.owed(), ElementsAre(events.at(1).event->seq));
}

TEST_P(RouteConformance, A_route_lease_that_runs_out_counts_a_crash_and_fences_its_holder) {
  auto reader = relay("reader");
  reader.lease(lacking("out"));
  const auto events = reader.write(1);
  reader.settle(reader.owing(events));
  auto former = relay("former");
  former.serve({"out"});
  clock_.advance(2 * Claimant::lease_time);
  reader.lease(lacking("out"));

  const auto grant = relay("next").serve({"out"});

  ASSERT_THAT(grant.leases, SizeIs(1));
  EXPECT_EQ(grant.leases[0].suspicion.crashes, 1);
  EXPECT_GT(grant.leases[0].lease.token, former.leases().at(0).token);
  EXPECT_THAT(former.settle(former.clearing(events.at(0))).lost,
              ElementsAre(former.leases()[0].partition));
  EXPECT_EQ(reader.owed(), seqs_of(events));
}

TEST_P(RouteConformance, A_released_route_lease_is_free_at_once_and_counts_no_crash) {
  auto reader = relay("reader");
  reader.lease(lacking("out"));
  auto former = relay("former");
  former.serve({"out"});
  former.release();
  auto next = relay("next");

  const auto grant = next.serve({"out"});
  former.release();

  ASSERT_THAT(grant.leases, SizeIs(1));
  EXPECT_EQ(grant.leases[0].suspicion.crashes, 0);
  EXPECT_THAT(former.serve({"out"}).leases, IsEmpty()) << "a late release has ended the new lease";
}

TEST_P(RouteConformance, The_owners_send_again_when_none_of_them_lacks_the_route) {
  auto reader = relay("reader");
  reader.lease(lacking("out"));
  auto sender = relay("sender");
  EXPECT_THAT(sender.serve({"out"}).unneeded, IsEmpty());
  reader.release();
  auto next = relay("next");

  EXPECT_THAT(next.lease({{"out"}, {}}).leased, ElementsAre("out"));
  EXPECT_THAT(sender.serve({"out"}).unneeded, ElementsAre("out"));
  sender.release();

  EXPECT_THAT(next.lease({{"out"}, {}}).leased, IsEmpty());
}

TEST_P(RouteConformance, A_route_that_becomes_leased_fences_the_other_owners) {
  auto first = relay("first");
  const auto partitions = first.lease({{"out"}, {}}, 1).partitions;
  const auto before = first.leases();
  auto second = relay("second");

  const auto grant = second.lease(lacking("out"));

  // With one partition, the second relay owns none, and so has no say.
  EXPECT_EQ(grant.leased.empty(), partitions == 1);
  EXPECT_EQ(first.lease({{"out"}, {}, false}, 1).leased, grant.leased);
  ASSERT_THAT(first.leases(), Not(IsEmpty()));
  EXPECT_EQ(first.leases()[0].partition, before.at(0).partition);
  EXPECT_EQ(first.leases()[0].token == before[0].token, partitions == 1);
}

}  // namespace
}  // namespace postrider::testing
