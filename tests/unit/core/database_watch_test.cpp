// When missing heartbeats and results count against a worker.
#include "core/jobs/database_watch.hpp"

#include <gtest/gtest.h>

#include <postrider/testing/manual_clock.hpp>

namespace postrider::core {
namespace {

class DatabaseWatchTest : public ::testing::Test {
 protected:
  static constexpr std::chrono::seconds dead_after{30};
  static constexpr std::chrono::seconds period{1};

  void answer(std::optional<Timestamp> server_started_at = std::nullopt) {
    LostBatch batch;
    batch.at = clock_.wall();
    batch.server_started_at = server_started_at;
    watch_.on_answer(batch, clock_.steady());
  }
  void poll_for(std::chrono::seconds time) {
    for (; time.count() > 0; time -= period) {
      clock_.advance(period);
      answer();
    }
  }
  void expect_a_full_grace_period() {
    answer();
    const auto back_at = clock_.wall();
    poll_for(dead_after - period);
    EXPECT_EQ(cutoffs().last_seen, Timestamp());
    EXPECT_EQ(cutoffs().dispatched_since, back_at);
    EXPECT_EQ(cutoffs().deadline, clock_.wall()) << "later attempts still time out";
    poll_for(period);
    EXPECT_EQ(cutoffs().last_seen, back_at);
    EXPECT_EQ(cutoffs().dispatched_since, Timestamp());
  }
  [[nodiscard]] LostCutoffs cutoffs() const { return watch_.cutoffs(clock_.steady()); }

  testing::ManualClock clock_;
  DatabaseWatch watch_{dead_after, period};
};

TEST_F(DatabaseWatchTest, Workers_get_dead_after_from_a_start_a_failure_and_a_gap) {
  watch_.begin(true, clock_.steady());
  EXPECT_EQ(cutoffs().deadline, Timestamp());
  expect_a_full_grace_period();

  watch_.on_failure();
  EXPECT_EQ(cutoffs().last_seen, Timestamp());
  expect_a_full_grace_period();

  clock_.advance(dead_after);
  expect_a_full_grace_period();
}

TEST_F(DatabaseWatchTest, A_call_after_a_stall_judges_by_the_time_before_it) {
  watch_.begin(true, clock_.steady());
  poll_for(2 * dead_after);
  const auto before = clock_.wall();
  clock_.advance(10 * dead_after);
  EXPECT_EQ(cutoffs().last_seen, before + period - dead_after);
  EXPECT_EQ(cutoffs().deadline, before + period);
}

TEST_F(DatabaseWatchTest, A_single_pass_waits_only_for_a_server_that_has_just_started) {
  watch_.begin(false, clock_.steady());
  answer();
  EXPECT_EQ(cutoffs().last_seen, clock_.wall() - dead_after);

  watch_.begin(false, clock_.steady());
  answer(clock_.wall() - period);
  EXPECT_EQ(cutoffs().last_seen, Timestamp());
}

TEST_F(DatabaseWatchTest, A_job_that_is_dispatched_during_a_short_first_call_is_watched) {
  const auto begun_at = clock_.wall();
  watch_.begin(true, clock_.steady());
  clock_.advance(period);
  answer();
  poll_for(period);
  EXPECT_EQ(cutoffs().dispatched_since, begun_at);
}

TEST(DatabaseWatchPeriod, It_is_longer_while_no_job_runs_or_the_reaper_stands_by) {
  DatabaseWatch watch(milliseconds(30'000), milliseconds(1000));
  LostBatch idle;
  idle.idle = true;
  for (int answers = 0; answers < 5; ++answers) {
    EXPECT_EQ(watch.period(), milliseconds(1000));
    watch.on_answer(idle, Instant());
  }
  EXPECT_EQ(watch.period(), milliseconds(5000));
  watch.on_answer({}, Instant());
  EXPECT_EQ(watch.period(), milliseconds(1000));
  watch.stand_by(true);
  EXPECT_EQ(watch.period(), milliseconds(5000));
}

}  // namespace
}  // namespace postrider::core
