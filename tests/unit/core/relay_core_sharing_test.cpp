// A loop beside other relays, and the pace at which it polls.
#include <gmock/gmock.h>

#include "core/relay/poll_pace.hpp"
#include "unit/core/script.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;

/// A relay on two partitions.
class SharingScript : public Script {
 public:
  SharingScript() : Script({route_named("all")}, options()) { give(input::Begin{true}); }

  void grant(int partitions, Membership group) {
    auto answer = leased();
    answer.grant.leases.clear();
    for (int number = 0; number < partitions; ++number)
      answer.grant.leases.push_back({{Partition(number), FencingToken(1)}, false, {}, 0, {}});
    answer.membership = group;
    give(std::move(answer));
  }

  /// Answers everything else with nothing, until the core asks for events.
  ClaimRequest run_to_claim(int partitions, std::size_t members) {
    for (int step = 0; step < 10 && !wants<action::Claim>(); ++step) {
      const auto asked = std::exchange(pending_, {}).at(0);
      if (std::holds_alternative<action::Lease>(asked)) grant(partitions, {0, members, 2});
      if (std::holds_alternative<action::TakeHeld>(asked)) give(input::TookHeld{});
      if (std::holds_alternative<action::TakeDue>(asked)) give(input::TookDue{});
    }
    return take<action::Claim>().request;
  }

  void wait(milliseconds time) {
    clock_.advance(time);
    give(input::Tick{});
  }

  /// Owns both, has an event of partition 1 in flight, and learns of a second relay.
  action::Submit begin_to_hand_over() {
    run_to_claim(2, 1);
    auto batch = claimed({1});
    batch.batch.events[0].partition = Partition(1);
    give(std::move(batch));
    auto sent = take<action::Submit>();
    wait(1s);
    EXPECT_EQ(run_to_claim(2, 2).partitions, std::vector{Partition(0)});
    give(claimed({}));
    return sent;
  }

 private:
  static RelayOptions options() {
    RelayOptions sharing;
    sharing.share = true;
    sharing.retention = {0ms, 0ms, 0ms, 0ms};
    return sharing;
  }
};

TEST(RelayCoreStart, Only_the_first_batch_of_a_loop_is_small_and_not_after_a_crash) {
  const auto batch = RelayOptions().batch;
  SharingScript relay;
  EXPECT_LT(relay.run_to_claim(2, 1).limit, batch);
  relay.give(relay.claimed({1}));
  (void)relay.take<action::Submit>();
  relay.wait(1s);
  EXPECT_EQ(relay.run_to_claim(2, 1).limit, batch);

  SharingScript successor;
  (void)successor.take<action::Lease>();
  successor.give(successor.leased(2, {.crashes = 1}));
  EXPECT_EQ(successor.run_to_claim(1, 1).limit, batch);
}

TEST(RelayCoreSharing, The_shares_of_a_group_add_up_and_differ_by_one_at_most) {
  for (std::size_t members = 1; members <= 9; ++members) {
    std::size_t sum = 0;
    for (std::size_t rank = 0; rank < members; ++rank) {
      SharingScript script;
      EXPECT_EQ(script.take<action::Lease>().request.at_most, 0U);
      script.grant(0, {rank, members, 64});
      const auto share = script.take<action::Lease>().request.at_most;
      EXPECT_THAT(share, ::testing::AnyOf(64 / members, 64 / members + 1));
      sum += share;
    }
    EXPECT_EQ(sum, 64U);
  }
}

TEST(RelayCoreSharing, A_partition_is_released_once_its_events_are_settled) {
  SharingScript script;
  const auto sent = script.begin_to_hand_over();
  script.give(Script::confirmed(sent));
  EXPECT_FALSE(script.wants<action::Lease>());
  EXPECT_EQ(script.take<action::Settle>().request.routed.size(), 1U);

  script.give(input::Settled{});

  EXPECT_THAT(script.take<action::Lease>().release,
              ::testing::ElementsAre(Lease{Partition(1), FencingToken(1)}));
  EXPECT_TRUE(script.was_told(NoticeKind::lease_handed_over));
}

TEST(RelayCoreSharing, A_destination_that_hangs_delays_a_hand_over_by_half_a_lease_time) {
  SharingScript script;
  script.begin_to_hand_over();
  script.wait(2500ms);
  EXPECT_EQ(script.take<action::Lease>().release.size(), 1U);
}

TEST(RelayCoreSharing, An_event_in_flight_is_not_sent_again_when_a_gain_takes_reading_back) {
  SharingScript script;
  script.run_to_claim(1, 2);
  script.give(Script::claimed({1}));
  const auto sent = script.take<action::Submit>();
  script.wait(1s);
  EXPECT_EQ(script.run_to_claim(2, 1).after.size(), 2U);

  script.give(Script::claimed({1}));
  script.give(Script::confirmed(sent));

  EXPECT_FALSE(script.wants<action::Submit>());
}

TEST(RelayCoreSharing, A_standby_asks_at_the_moment_when_the_lease_of_the_owner_ends) {
  Script script;
  script.give(input::Begin{true});
  auto answer = script.owned_by("other");
  answer.grant.foreign[0].remaining = 300ms;
  script.give(std::move(answer));
  EXPECT_EQ(script.core_.wake_at(), script.clock_.steady() + 300ms);
}

TEST(RelayCoreWakeup, One_that_comes_during_a_claim_is_followed_by_another_claim) {
  SharingScript script;
  script.run_to_claim(2, 1);
  script.give(input::Woken{});
  script.give(Script::claimed({}));
  (void)script.take<action::Claim>();
  script.give(Script::claimed({}));
  EXPECT_FALSE(script.wants<action::Claim>());
}

RelayOptions adaptive_options() {
  RelayOptions options;
  options.adaptive_polling = true;
  return options;
}

TEST(PollPace, Plain_polling_pauses_for_sleep_whatever_it_finds) {
  const RelayOptions options;
  PollPace pace(options);
  EXPECT_EQ(pace.pause_after(1, Instant(1s)), options.sleep);
  EXPECT_EQ(pace.pause_after(900, Instant(2s)), options.sleep);
  EXPECT_EQ(pace.pause_after(0, Instant(3s)), options.sleep);
}

TEST(PollPace, Adaptive_polling_slows_from_5_to_100_ms_and_starts_over_at_an_event) {
  PollPace pace(adaptive_options());
  EXPECT_EQ(pace.pause_after(1, Instant(1s)), 5ms);
  EXPECT_EQ(pace.pause_after(0, Instant(1s + 640ms)), 20ms);
  EXPECT_EQ(pace.pause_after(0, Instant(10s)), 100ms);
  EXPECT_EQ(pace.pause_after(1, Instant(11s)), 5ms);
}

TEST(PollPace, An_idle_relay_rests_only_while_its_waker_listens) {
  PollPace pace(adaptive_options());
  pace.set_listening(true);
  (void)pace.on_woken(Instant(1s), false);
  EXPECT_EQ(pace.pause_after(1, Instant(1s)), 100ms);
  EXPECT_EQ(pace.pause_after(0, Instant(4s)), 1s);
  (void)pace.pause_after(1, Instant(5s));  // Nobody has announced this event.
  EXPECT_EQ(pace.pause_after(0, Instant(14s)), 100ms);
  EXPECT_EQ(pace.pause_after(0, Instant(15s)), 1s);
  pace.set_listening(false);
  EXPECT_EQ(pace.pause_after(0, Instant(16s)), 100ms);
}

TEST(PollPace, It_polls_slowly_only_while_events_are_announced) {
  PollPace pace(adaptive_options());
  EXPECT_EQ(pace.on_woken(Instant(1s), false), Instant(1s));
  EXPECT_EQ(pace.pause_after(1, Instant(1s)), 100ms);
  EXPECT_EQ(pace.pause_after(1, Instant(2s)), 5ms);
}

RelayOptions cheap_poll_options() {
  auto options = adaptive_options();
  options.cheap_polls = true;
  options.max_poll_pause = 20ms;
  return options;
}

TEST(PollPace, Cheap_polls_stay_frequent_and_precede_each_claim_until_traffic_is_heavy) {
  PollPace pace(cheap_poll_options());
  EXPECT_EQ(pace.pause_after(0, Instant(1s)), 20ms);
  EXPECT_EQ(pace.pause_after(1, Instant(2s)), 5ms);
  EXPECT_TRUE(pace.expects_nothing(Instant(2005ms)));
  EXPECT_EQ(pace.pause_after(0, Instant(60s)), 20ms);
  EXPECT_EQ(pace.pause_after(300, Instant(60s + 100ms)), 30ms);
  EXPECT_FALSE(pace.expects_nothing(Instant(60s + 130ms)));
}

TEST(PollPace, Cheap_polls_follow_a_wakeup_that_precedes_its_commit) {
  PollPace pace(cheap_poll_options());
  pace.set_listening(true);
  EXPECT_EQ(pace.on_woken(Instant(1s), false), Instant(1s));
  EXPECT_FALSE(pace.expects_nothing(Instant(1s)));
  EXPECT_EQ(pace.pause_after(0, Instant(1001ms)), 2ms);
  EXPECT_TRUE(pace.expects_nothing(Instant(1003ms)));
  EXPECT_EQ(pace.pause_after(0, Instant(1004ms)), 4ms);
  EXPECT_EQ(pace.pause_after(1, Instant(1009ms)), 9ms);
  EXPECT_EQ(pace.pause_after(0, Instant(1200ms)), 100ms);
  EXPECT_EQ(pace.pause_after(0, Instant(5s)), 1s);
  pace.set_listening(false);
  EXPECT_EQ(pace.pause_after(0, Instant(6s)), 20ms);
}

TEST(PollPace, Wakeups_without_events_cost_no_more_than_cheap_polls) {
  PollPace pace(cheap_poll_options());
  for (int i = 0; i < PollPace::max_false_wakeups; ++i) {
    EXPECT_EQ(pace.on_woken(Instant(1s), false), Instant(1s));
    (void)pace.pause_after(0, Instant(1s));
  }
  EXPECT_EQ(pace.on_woken(Instant(1001ms), true), Instant(1020ms));
  EXPECT_TRUE(pace.expects_nothing(Instant(1020ms)));
  EXPECT_EQ(pace.pause_after(0, Instant(1020ms)), 20ms);
  (void)pace.pause_after(1, Instant(1040ms));
  EXPECT_EQ(pace.on_woken(Instant(1041ms), false), Instant(1041ms));
}

TEST(PollPace, Heavy_traffic_is_gathered_in_spite_of_wakeups_until_it_ends) {
  PollPace pace(adaptive_options());
  EXPECT_EQ(pace.pause_after(1, Instant(1s)), 5ms);
  EXPECT_EQ(pace.pause_after(300, Instant(1100ms)), 30ms);
  EXPECT_EQ(pace.on_woken(Instant(1101ms), false), Instant(1130ms));
  (void)pace.pause_after(1, Instant(1200ms));
  EXPECT_EQ(pace.on_woken(Instant(1201ms), false), Instant(1201ms));
}

}  // namespace
}  // namespace postrider::core
