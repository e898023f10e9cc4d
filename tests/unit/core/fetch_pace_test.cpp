// When a worker gathers its fetches.
#include "core/worker/fetch_pace.hpp"

#include <algorithm>
#include <chrono>

#include <gtest/gtest.h>

namespace postrider::core {
namespace {

struct PacedTraffic {
  int fetches = 0;
  int jobs = 0;
};

/// Ten seconds in which a job arrives at each `interval`. In a chain, only after the last has run.
PacedTraffic play_traffic(milliseconds interval, bool is_chain, TaskBatch batch = {}) {
  FetchPace pace;
  PacedTraffic seen;
  const Instant start = Instant() + std::chrono::hours(1);
  for (auto arrival = start; arrival < start + std::chrono::seconds(10); ++seen.fetches) {
    const auto now = std::max(arrival, pace.ready_at());
    const auto jobs = is_chain ? 1 : 1 + (now - arrival) / interval;
    batch.tasks.resize(static_cast<std::size_t>(jobs));
    pace.on_fetched(batch, now);
    seen.jobs += static_cast<int>(jobs);
    arrival = is_chain ? now + interval : arrival + jobs * interval;
  }
  return seen;
}

TEST(FetchPace, Heavy_traffic_is_gathered) {
  EXPECT_LT(play_traffic(milliseconds(2), false).fetches, 500);
}

TEST(FetchPace, Gathering_resumes_soon_after_the_writers_have_stalled) {
  FetchPace pace;
  auto now = Instant() + std::chrono::hours(1);
  const auto fetches_in_a_second = [&] {
    int fetches = 0;
    for (const auto end = now + std::chrono::seconds(1); now < end; ++fetches) {
      const auto next = std::max(now + milliseconds(2), pace.ready_at());
      TaskBatch batch;
      batch.tasks.resize(static_cast<std::size_t>((next - now) / milliseconds(2)));
      now = next;
      pace.on_fetched(batch, now);
    }
    return fetches;
  };
  EXPECT_LT(fetches_in_a_second(), 100);
  now += milliseconds(300);
  EXPECT_LT(fetches_in_a_second(), 100);
}

TEST(FetchPace, In_light_traffic_each_job_is_fetched_at_once) {
  const auto seen = play_traffic(milliseconds(20), false);
  EXPECT_EQ(seen.fetches, seen.jobs);
}

TEST(FetchPace, Neither_a_backlog_nor_a_serial_key_waits) {
  EXPECT_EQ(play_traffic(milliseconds(2), true, {.tasks = {}, .more = true, .next_in = {}}).jobs,
            5000);
  EXPECT_EQ(
      play_traffic(milliseconds(2), true, {.tasks = {}, .next_in = {}, .holds_slots = true}).jobs,
      5000);
}

TEST(FetchPace, Jobs_that_enqueue_each_other_are_hardly_slowed) {
  EXPECT_GT(play_traffic(milliseconds(2), true).jobs, 4700);
}

}  // namespace
}  // namespace postrider::core
