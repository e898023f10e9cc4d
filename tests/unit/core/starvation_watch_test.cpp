#include "core/relay/starvation_watch.hpp"

#include <gtest/gtest.h>

namespace postrider::core {
namespace {

Instant at_ms(int count) {
  return Instant() + milliseconds(count);
}

TEST(StarvationWatch, It_expires_once_per_timeout_while_reading_stays_blocked) {
  StarvationWatch watch(milliseconds(100));
  watch.set_blocked(true, at_ms(0));
  watch.set_blocked(true, at_ms(50));

  EXPECT_FALSE(watch.expires(at_ms(99)));
  EXPECT_TRUE(watch.expires(at_ms(100)));
  EXPECT_FALSE(watch.expires(at_ms(199)));
  EXPECT_TRUE(watch.expires(at_ms(200)));
}

TEST(StarvationWatch, A_moment_with_room_starts_the_timeout_again) {
  StarvationWatch watch(milliseconds(100));
  watch.set_blocked(true, at_ms(0));
  watch.set_blocked(false, at_ms(90));
  EXPECT_EQ(watch.deadline(), std::nullopt);

  watch.set_blocked(true, at_ms(91));

  EXPECT_EQ(watch.deadline(), at_ms(191));
}

TEST(StarvationWatch, A_backlog_that_is_spread_over_many_aggregates_has_no_busy_one) {
  EXPECT_GT(StarvationWatch::busy_length(3000), 3000U / 100);
  EXPECT_LE(StarvationWatch::busy_length(3000), 3000U / 10);
  EXPECT_EQ(StarvationWatch::busy_length(1), 2U);
}

}  // namespace
}  // namespace postrider::core
