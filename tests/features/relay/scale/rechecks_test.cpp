#include <gmock/gmock.h>

#include "store/postgres/connection/postgres_rechecks.hpp"

namespace postrider::store::postgres {
namespace {

/// Returns the times of all rechecks, if silent writers are announced until `busy_ms`.
std::vector<int> recheck_times(int busy_ms, void (Rechecks::*announce)(Instant)) {
  Rechecks rechecks;
  std::vector<int> times;
  for (int ms = 0; ms < 1000; ++ms) {
    const auto now = Instant() + milliseconds(ms);
    if (ms < busy_ms) (rechecks.*announce)(now);
    const bool ends_the_wait = rechecks.limit(milliseconds(1000), now) == milliseconds(0);
    EXPECT_EQ(rechecks.take_due(now), ends_the_wait);
    if (ends_the_wait) times.push_back(ms);
  }
  return times;
}

TEST(Rechecks, None_is_due_without_silent_writers) {
  EXPECT_THAT(recheck_times(0, &Rechecks::extend), ::testing::IsEmpty());
}

TEST(Rechecks, Three_follow_the_end_of_a_burst) {
  EXPECT_THAT(recheck_times(301, &Rechecks::restart), ::testing::ElementsAre(310, 340, 430));
}

TEST(Rechecks, Busy_writers_of_other_queues_neither_postpone_nor_multiply_them) {
  EXPECT_THAT(recheck_times(301, &Rechecks::extend),
              ::testing::ElementsAre(10, 40, 130, 220, 310, 400));
}

}  // namespace
}  // namespace postrider::store::postgres
