#include "core/relay/route_lag.hpp"

#include <chrono>
#include <vector>

#include <gmock/gmock.h>

#include "core/relay/due_plan.hpp"

namespace postrider::core {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr Instant lag_start = Instant() + 1h;

/// Returns whether the delay expires within `count` waits of this length.
bool expires_within(int count, milliseconds wait) {
  ReadingDelay delay(1s);
  auto now = lag_start;
  for (int i = 0; i < count; ++i, now += 5ms) {
    delay.set_blocked(true, now);
    now += wait;
    if (delay.expires(now)) return true;
    delay.set_blocked(false, now);
  }
  return false;
}

TEST(ReadingDelay, Long_waits_add_up_and_short_ones_never_do) {
  EXPECT_TRUE(expires_within(1, 1s));
  EXPECT_FALSE(expires_within(4, 200ms));
  EXPECT_TRUE(expires_within(5, 200ms));
  EXPECT_FALSE(expires_within(1000, 100ms));
}

TEST(ReadingDelay, Room_that_comes_in_bursts_does_not_hide_a_slow_route) {
  ReadingDelay delay(1s);
  auto now = lag_start;
  for (const auto wait : {950ms, 20ms, 20ms}) {
    delay.set_blocked(true, now);
    now += wait;
    delay.set_blocked(false, now);
  }
  delay.set_blocked(true, now);

  EXPECT_EQ(delay.deadline(), now + 300ms);
}

TEST(ReadingDelay, A_stall_is_forgotten_once_reading_has_been_free_for_a_while) {
  ReadingDelay delay(1s);
  delay.set_blocked(true, lag_start);
  delay.set_blocked(false, lag_start + 900ms);
  delay.set_blocked(true, lag_start + 5s);

  EXPECT_EQ(delay.deadline(), lag_start + 6s);
}

TEST(SlowRoutes, A_route_is_slow_only_if_it_holds_up_one_that_could_send) {
  const RouteLoad total{2000, 2000};
  const RouteLoad full{2000, 2000, true};
  const RouteLoad idle;
  const RouteLoad paused{0, 0, false, true};

  EXPECT_THAT(find_slow_routes(std::vector{idle, full}, total), ElementsAre(1));
  EXPECT_THAT(find_slow_routes(std::vector{full, full, idle}, total), ElementsAre(0, 1));
  EXPECT_THAT(find_slow_routes(std::vector{full}, total), IsEmpty());
  EXPECT_THAT(find_slow_routes(std::vector{full, full}, total), IsEmpty());
  EXPECT_THAT(find_slow_routes(std::vector{full, paused}, total), IsEmpty());
}

TEST(SlowRoutes, A_few_large_events_count_as_much_as_many_small_ones) {
  const std::vector<RouteLoad> routes{{3, 9000, true}, {10, 10, true}};

  EXPECT_THAT(find_slow_routes(routes, {100, 9100}), ElementsAre(0));
}

TEST(RouteLag, It_reports_once_that_it_is_behind_and_once_that_it_has_caught_up) {
  RouteLag lag("crm", 1s);

  const auto behind = lag.start_parking(lag_start).value_or(Notice());
  EXPECT_EQ(behind.kind, NoticeKind::route_behind);
  EXPECT_EQ(behind.route, "crm");
  EXPECT_FALSE(lag.start_parking(lag_start));
  EXPECT_FALSE(lag.on_drained(lag_start + 10ms)) << "its rows may not be committed yet";
  EXPECT_TRUE(lag.parks());

  EXPECT_EQ(lag.on_drained(lag_start + 1s).value_or(Notice()).kind, NoticeKind::route_caught_up);
  EXPECT_FALSE(lag.parks());
}

TEST(RouteLag, A_stored_backlog_is_reported_without_parking_new_events) {
  RouteLag lag("crm", 1s);

  EXPECT_FALSE(lag.watch(true, false, lag_start));
  EXPECT_TRUE(lag.watch(true, false, lag_start + 1s));
  EXPECT_FALSE(lag.parks());
}

TEST(RouteLag, A_quick_batch_ends_parking_unless_a_pause_has_emptied_memory) {
  for (const bool paused : {false, true}) {
    RouteLag lag("crm", 1s);
    (void)lag.start_parking(lag_start);
    (void)lag.watch(true, false, lag_start);
    (void)lag.watch(false, paused, lag_start + 20ms);

    EXPECT_EQ(lag.parks(), paused);
    EXPECT_TRUE(lag.is_behind());
  }
}

TEST(DuePlan, Each_backlog_has_a_poll_of_its_own_and_the_earliest_due_time_holds) {
  DuePlan plan(3);
  plan.begin_round({"a", "b"}, {"c"}, lag_start + 1s);

  EXPECT_THAT(plan.next_poll(), ElementsAre("a", "b"));
  plan.on_answer({{}, false, 300ms}, false, lag_start);
  EXPECT_THAT(plan.next_poll(), ElementsAre("c"));
  plan.on_answer({}, true, lag_start);

  EXPECT_FALSE(plan.is_in_round());
  EXPECT_EQ(plan.due_at(), lag_start + 300ms);
}

TEST(DuePlan, A_cut_poll_is_repeated_at_once_only_if_it_brought_something) {
  DuePlan plan(3);
  const DueBatch cut{{}, true, std::nullopt};

  plan.on_answer(cut, true, lag_start);
  EXPECT_EQ(plan.due_at(), lag_start);
  plan.on_answer(cut, false, lag_start);
  EXPECT_EQ(plan.due_at(), lag_start + DuePlan::repeat_delay);
}

}  // namespace
}  // namespace postrider::core
