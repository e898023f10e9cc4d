// A loop that always has more to read: how much it holds and sends, and what must not starve.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <numeric>
#include <utility>
#include <vector>

#include <gmock/gmock.h>

#include "core/relay/relay_core.hpp"
#include "core/relay/send_ahead.hpp"
#include "unit/core/script.hpp"

namespace postrider::core {
namespace {

using ::testing::ElementsAre;
using ::testing::UnorderedElementsAre;

input::Claimed claimed_with_more(std::vector<std::int64_t> seqs) {
  auto claimed = Script::claimed(std::move(seqs));
  claimed.batch.more = true;
  return claimed;
}

/// A loop whose first claim is asked for.
void begin_loop(Script& script, Suspicion suspicion = {}) {
  script.begin(true, suspicion);
  (void)script.take<action::TakeDue>();
  script.give(input::TookDue{});
}

/// A loop with batches of two, which has read all that it wants while nothing is answered.
struct FullLoop : Script {
  explicit FullLoop(std::size_t window) : Script({route_with(window)}, small_batches()) {
    begin_loop(*this);
    for (; wants<action::Claim>() && events_read < 100; events_read += 2) {
      (void)take<action::Claim>();
      give(claimed_with_more({events_read + 1, events_read + 2}));
    }
  }
  static Route route_with(std::size_t window) {
    auto route = route_named("all");
    route.window = window;
    return route;
  }
  static RelayOptions small_batches() {
    RelayOptions options;
    options.batch = 2;
    return options;
  }

  std::int64_t events_read = 0;
};

TEST(RelayCore, A_loop_holds_two_batches_and_a_third_only_behind_a_full_window) {
  EXPECT_EQ(FullLoop(100).events_read, 4);
  EXPECT_EQ(FullLoop(2).events_read, 6);
}

TEST(RelayCore, Nothing_more_is_sent_while_two_batches_wait_for_their_settle) {
  FullLoop loop(2);
  loop.give(Script::confirmed(loop.take<action::Submit>()));
  (void)loop.take<action::Settle>();
  loop.give(Script::confirmed(loop.take<action::Submit>()));
  loop.give(input::Tick{});
  EXPECT_FALSE(loop.wants<action::Submit>());

  loop.give(input::Settled{});

  EXPECT_TRUE(loop.wants<action::Submit>());
}

TEST(RelayCore, The_position_is_stored_although_there_is_always_more_to_read) {
  RelayOptions options;
  options.sleep = options.lease_renewal = std::chrono::minutes(1);
  options.lease_time = 3 * options.lease_renewal;
  Script script({route_named("all")}, options);
  begin_loop(script);

  int claims = 0;
  for (; script.wants<action::Claim>() && claims < 100; ++claims) {
    (void)script.take<action::Claim>();
    script.clock_.advance(milliseconds(500));
    script.give(claimed_with_more({}));
  }

  EXPECT_EQ(claims, 4);
  EXPECT_TRUE(script.take<action::Settle>().request.mark.has_value());
}

TEST(RelayCore, A_claim_that_has_only_passed_over_history_clears_no_suspicion) {
  Script script;
  begin_loop(script, {1});
  (void)script.take<action::Claim>();

  script.give(claimed_with_more({}));

  EXPECT_FALSE(script.wants<action::Settle>());
  (void)script.take<action::Claim>();
  script.give(Script::claimed({}));
  EXPECT_EQ(script.take<action::Settle>().request.suspicions.size(), 1U);
}

std::vector<std::int64_t> numbers(std::int64_t first, std::size_t count) {
  std::vector<std::int64_t> all(count);
  std::iota(all.begin(), all.end(), first);
  return all;
}

/// A loop with batches of four, which has sent the events 1 to 8.
struct TwoBatches : Script {
  TwoBatches() : Script({route_named("all")}, options()) {
    begin_loop(*this);
    for (const auto first : {1, 5}) {
      (void)take<action::Claim>();
      give(claimed_with_more(numbers(first, 4)));
      std::ranges::copy(take<action::Submit>().messages, std::back_inserter(sent));
    }
  }
  static RelayOptions options() {
    RelayOptions options;
    options.batch = 4;
    return options;
  }
  void confirm(const std::vector<std::size_t>& seqs) {
    action::Submit some;
    for (const auto seq : seqs)
      some.messages.push_back(sent.at(seq - 1));
    give(confirmed(some));
  }
  std::vector<std::int64_t> take_settled() {
    std::vector<std::int64_t> seqs;
    for (const auto& event : take<action::Settle>().request.routed)
      seqs.push_back(event.seq.value());
    return seqs;
  }

  std::vector<Message> sent;
};

TEST(RelayCore, What_has_overtaken_an_open_event_goes_into_the_next_settle) {
  TwoBatches loop;

  loop.confirm({2, 5, 1, 7});
  EXPECT_THAT(loop.take_settled(), UnorderedElementsAre(1, 2));
  loop.confirm({3, 4, 6, 8});
  loop.give(input::Settled{});
  (void)loop.take<action::Claim>();
  loop.give(Script::claimed({}));

  EXPECT_THAT(loop.take_settled(), UnorderedElementsAre(3, 4, 5, 6, 7, 8));
}

TEST(RelayCore, An_event_that_stays_open_keeps_no_other_from_being_settled) {
  TwoBatches loop;

  loop.confirm({2, 3, 5, 7});

  EXPECT_THAT(loop.take_settled(), UnorderedElementsAre(2, 3, 5, 7));
}

/// A destination that answers something during each call of the store, and a table without end.
class EndlessDrain : public Script {
 public:
  static constexpr milliseconds call_time{10};

  EndlessDrain() : Script({route_named("all")}, options()) { begin_loop(*this); }

  /// The time until the core looks for due rows; gives up after a minute.
  milliseconds drain_until_look(const Outcome& outcome = Outcome::confirmed()) {
    milliseconds passed{0};
    for (; !wants<action::TakeDue>() && passed < std::chrono::minutes(1); passed += call_time) {
      clock_.advance(call_time);
      if (wants<action::Submit>()) answer(take<action::Submit>(), outcome);
      answer_store();
    }
    return passed;
  }

  static RelayOptions options() {
    RelayOptions options;
    options.batch = 2;
    options.sleep = std::chrono::seconds(10);
    return options;
  }

 private:
  /// One message at a time, so that some are always left.
  void answer(action::Submit submit, const Outcome& outcome) {
    const auto& last = submit.messages.back();
    const bool usual = last.event->seq.value() % 2 == 0;
    give(input::Outcomes{{{last.attempt, usual ? Outcome::confirmed() : outcome}}});
    submit.messages.pop_back();
    if (!submit.messages.empty()) pending_.emplace(pending_.begin(), std::move(submit));
  }

  void answer_store() {
    if (wants<action::Lease>()) {
      (void)take<action::Lease>();
      give(leased());
    } else if (wants<action::Settle>()) {
      (void)take<action::Settle>();
      give(input::Settled{});
    } else if (wants<action::Claim>()) {
      (void)take<action::Claim>();
      give(claimed_with_more(numbers(std::exchange(next_seq_, next_seq_ + 2), 2)));
    }
  }

  std::int64_t next_seq_ = 1;
};

TEST(RelayCore, Due_rows_are_looked_for_although_there_is_always_more_to_read_and_to_settle) {
  EndlessDrain loop;

  EXPECT_LE(loop.drain_until_look(), EndlessDrain::options().sleep + milliseconds(200));
}

TEST(RelayCore, A_retry_is_looked_for_in_time_although_every_settle_stores_another) {
  const auto latest = Route().retry_delays.front() + milliseconds(200);
  const auto refused = Outcome::refused("full", "");
  EndlessDrain loop;
  ASSERT_LE(loop.drain_until_look(refused), latest);
  (void)loop.take<action::TakeDue>();

  loop.give(input::TookDue{});  // knows nothing of the retry that is still in the draft

  EXPECT_LE(loop.drain_until_look(), latest);
}

TEST(RelayCore, Looks_that_take_longer_than_the_pause_between_them_leave_room_for_settles) {
  RelayOptions options;
  options.sleep = milliseconds(10);
  Script script({route_named("all")}, options);
  script.begin(true);
  (void)script.take<action::TakeDue>();
  script.give(input::TookDue{});
  (void)script.take<action::Claim>();
  script.clock_.advance(milliseconds(200));
  script.give(claimed_with_more({1}));
  script.give(Script::confirmed(script.take<action::Submit>()));
  (void)script.take<action::TakeDue>();

  script.clock_.advance(milliseconds(200));
  script.give(input::TookDue{});

  EXPECT_TRUE(script.wants<action::Settle>());
}

/// The sizes of the first submits to a destination that answers each after `round_trip`.
std::vector<std::size_t> submits_with(std::size_t send_ahead, milliseconds round_trip) {
  auto route = FullLoop::route_with(2);
  route.send_ahead = send_ahead;
  Script script({route});
  begin_loop(script);
  (void)script.take<action::Claim>();
  script.give(Script::claimed(numbers(1, 50)));
  std::vector<std::size_t> sizes;
  while (sizes.size() < 5) {
    const auto submit = script.take<action::Submit>();
    sizes.push_back(submit.messages.size());
    script.clock_.advance(round_trip);
    script.give(Script::confirmed(submit));
  }
  return sizes;
}

TEST(RelayCore, Only_a_quick_destination_is_sent_ahead_and_no_more_than_its_publisher_takes) {
  EXPECT_THAT(submits_with(8, milliseconds(1)), ElementsAre(2, 2, 4, 8, 10));
  EXPECT_THAT(submits_with(8, SendAhead::period), ElementsAre(2, 2, 2, 2, 2));
  EXPECT_THAT(submits_with(0, milliseconds(1)), ElementsAre(2, 2, 2, 2, 2));
}

TEST(SendAhead, A_pace_holds_for_the_next_period_and_is_forgotten_after_a_pause) {
  const auto at = [](int periods) { return Instant() + periods * SendAhead::period; };
  SendAhead ahead;
  for (int i = 0; i < 30; ++i)
    ahead.on_confirmed(at(10));

  ahead.on_confirmed(at(11));
  EXPECT_EQ(ahead.allowance(at(11), 8), 22U);
  EXPECT_EQ(ahead.allowance(at(13), 8), 0U);
  ahead.on_confirmed(at(13));
  EXPECT_EQ(ahead.allowance(at(13), 8), 0U);
}

}  // namespace
}  // namespace postrider::core
