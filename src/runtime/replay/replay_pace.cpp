#include "runtime/replay/replay_pace.hpp"

#include <algorithm>
#include <chrono>

namespace postrider::replay {
namespace {

// A batch has the events of 100 ms, and progress is stored after each batch.
constexpr std::int64_t batches_per_second = 10;
constexpr std::int64_t max_batch_events = 1000;
constexpr milliseconds probe_interval{1000};

}  // namespace

std::size_t ReplayPace::batch_size() const {
  return static_cast<std::size_t>(
      std::clamp<std::int64_t>(rate_ / batches_per_second, 1, max_batch_events));
}

void ReplayPace::begin_batch(Instant began, std::int64_t events) {
  next_batch_ = began + std::chrono::microseconds(events * 1'000'000 / rate_);
}

Result<void> ReplayPace::end_batch(Tables& tables, const Clock& clock, Instant::duration used) {
  next_batch_ = std::max(next_batch_, clock.steady() + used);
  if (clock.steady() < next_probe_) return {};
  // An event that was the newest at the previous probe should have been routed by now.
  const auto found =
      tables.select<std::int64_t, bool>("replay_events_probe", {{":seq", newest_seq_}});
  next_probe_ = clock.steady() + probe_interval;
  if (!found) return found.error();
  const auto [newest, relays_are_behind] = found->at(0);
  newest_seq_ = newest;
  if (relays_are_behind) next_batch_ = std::max(next_batch_, next_probe_);
  return {};
}

}  // namespace postrider::replay
