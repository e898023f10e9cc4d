// Interleavings that the simulator found, step by step: seeds do not outlive a change.
#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "unit/core/script.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;

class RelayCoreRaces : public ::testing::Test {
 protected:
  static Route global_route() {
    auto route = route_named("all");
    route.order = Order::global;
    return route;
  }
  static input::Outcomes first_is(const action::Submit& submit, const Outcome& outcome) {
    return {{{submit.messages.at(0).attempt, outcome}}};
  }
  static DueDelivery due(Script& script, std::int64_t seq, int partition) {
    DueDelivery row;
    row.delivery.id = DeliveryId(script.ids_.next());
    row.delivery.route = "all";
    row.delivery.ordering_key = global_ordering_key;
    row.event = Script::claimed({seq}).batch.events[0].event;
    row.partition = Partition(partition);
    return row;
  }
  static input::Leased two_partitions(const Script& script, std::int64_t generation_of_first) {
    auto leased = script.leased();
    leased.grant.leases[0].generation = generation_of_first;
    leased.grant.leases.push_back({{Partition(1), FencingToken(1)}, true, ReadMark()});
    return leased;
  }
  /// Rows 1 and 2 of partition 0 and row 3 of partition 1 stand in one lane; the first is sent.
  static action::Submit send_first_of_three(Script& script) {
    script.give(input::Begin{});
    script.give(two_partitions(script, 0));
    script.give(input::TookHeld{});
    DueBatch batch;
    batch.deliveries = {due(script, 1, 0), due(script, 2, 0), due(script, 3, 1)};
    script.give(input::TookDue{batch});
    script.give(Script::claimed({}));
    return script.take<action::Submit>();
  }
};

TEST_F(RelayCoreRaces, G2_held_events_are_read_again_after_a_failure_of_the_store) {
  Script script;
  script.give(input::Begin{});
  script.give(script.leased());
  (void)script.take<action::TakeHeld>();
  script.give(input::StoreFailed{store_error(Disposition::retry)});
  script.give(input::Begin{});
  script.give(script.leased());
  EXPECT_TRUE(script.wants<action::TakeHeld>());
}

TEST_F(RelayCoreRaces, G5_nothing_is_settled_behind_a_settle_that_was_given_up) {
  Script script;
  script.begin();
  script.read({1, 2});
  const auto submit = script.take<action::Submit>();
  script.give(first_is(submit, Outcome::confirmed()));
  script.clock_.advance(100ms);
  script.give(input::Tick{});
  (void)script.take<action::Settle>();
  script.give(input::StoreFailed{store_error(Disposition::stop)});
  script.give(Script::confirmed(submit));
  EXPECT_FALSE(script.wants<action::Settle>());
  EXPECT_TRUE(script.take<action::Done>().error);
}

TEST_F(RelayCoreRaces, G5_an_operators_change_of_one_partition_leaves_no_gap_in_global_order) {
  Script script({global_route()});
  const auto first = send_first_of_three(script);
  script.give(input::Settled{});  // the position
  script.clock_.advance(1s);
  script.give(input::Tick{});
  script.give(two_partitions(script, 1));
  script.give(Script::confirmed(first));
  EXPECT_FALSE(script.wants<action::Submit>()) << "3 would pass 2";
}

TEST_F(RelayCoreRaces, G5_the_loss_of_one_partition_leaves_no_gap_in_global_order) {
  Script script({global_route()});
  (void)send_first_of_three(script);
  script.give(input::Settled{{{Partition(0)}, {}, {}}});
  EXPECT_FALSE(script.wants<action::Submit>()) << "3 would pass 1 and 2";
}

TEST_F(RelayCoreRaces, G6_rows_of_one_route_are_read_while_a_row_of_another_is_unanswered) {
  RelayOptions options;
  options.sleep = 100ms;
  Script script({global_route(), route_named("other")}, options);
  script.begin(true);
  (void)script.take<action::TakeDue>();
  DueBatch batch;
  batch.deliveries = {due(script, 1, 0)};
  script.give(input::TookDue{batch});
  ASSERT_TRUE(script.wants<action::Submit>());
  script.clock_.advance(options.sleep);
  script.give(Script::claimed({}));
  EXPECT_THAT(script.take<action::TakeDue>().request.routes, ::testing::ElementsAre("other"));
}

TEST_F(RelayCoreRaces, G25_a_result_that_waits_for_its_settle_does_not_make_the_relay_spin) {
  RelayOptions options;
  options.sleep = 100ms;
  Script script({route_named("all")}, options);
  script.begin(true);
  script.read({1, 2});
  script.clock_.advance(options.sleep);
  script.give(first_is(script.take<action::Submit>(), Outcome::confirmed()));
  script.give(Script::claimed({}));
  EXPECT_GT(script.core_.wake_at(), script.clock_.steady());
}

}  // namespace
}  // namespace postrider::core
