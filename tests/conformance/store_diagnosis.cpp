// What a status says of leases in trouble, on every store.

#include <chrono>
#include <optional>

#include "conformance/store_builders.hpp"

namespace postrider::testing {
namespace {

PartitionState first_partition_at(StoreHarness& harness, Timestamp now) {
  return value_of(harness.open_operations()->status(now, soon())).partitions.at(0);
}

TEST_P(StoreConformance, Leases_that_ran_out_are_diagnosed) {
  Claimant relay(*store_, clock_);
  relay.lease();
  const auto partition = first_partition_at(*harness_, clock_.wall() + std::chrono::minutes(3));
  EXPECT_FALSE(partition.remaining.has_value());
  EXPECT_EQ(partition.lapsed, std::optional<milliseconds>(std::chrono::seconds(150)));
}

TEST_P(StoreConformance, Relays_that_die_one_after_the_other_are_diagnosed) {
  for (const auto* owner : {"relay-1", "relay-2", "relay-3"}) {
    Claimant relay(*store_, clock_, owner);
    relay.lease();
    clock_.advance(Claimant::lease_time + std::chrono::minutes(1));
  }
  Claimant last(*store_, clock_, "relay-4");
  last.lease();

  EXPECT_EQ(first_partition_at(*harness_, clock_.wall()).suspicion.crashes, 3);
}

}  // namespace
}  // namespace postrider::testing
