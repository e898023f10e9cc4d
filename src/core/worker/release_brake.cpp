#include "core/worker/release_brake.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {
namespace {

// The jobs get one heartbeat interval to stop, and a failed heartbeat waits for up to another.
constexpr int heartbeats_to_recover = 3;
// After this long at full speed, the next cut-off is the first again.
constexpr milliseconds cut_off_memory = std::chrono::minutes(10);

}  // namespace

ReleaseBrake::ReleaseBrake(const WorkerOptions& options, std::size_t slots)
    : slots_(slots),
      calm_(options.dead_after),
      soon_(heartbeats_to_recover * options.heartbeat),
      limit_(slots) {}

// The jobs that were running when the limit fell fail together, and count as one.
bool ReleaseBrake::on_repeated_release(const DeliveryId& job, Instant started_at,
                                       std::size_t running, Instant now) {
  if (!released_) released_ = job;
  return *released_ != job && started_at > lowered_at_ && halve(running, now);
}

void ReleaseBrake::on_cut_off(std::size_t running, Instant now) {
  stopped_ = running;
  stopped_at_ = now;
}

bool ReleaseBrake::on_heartbeat(Instant now) {
  const auto stopped = std::exchange(stopped_, 0);
  if (stopped < 2 || now > stopped_at_ + soon_) return false;
  if (now > held_until_ + cut_off_memory) next_hold_ = milliseconds::zero();
  held_until_ = now + next_hold_;
  next_hold_ = std::min(2 * next_hold_ + calm_, longest_hold);
  return halve(stopped, now);
}

void ReleaseBrake::on_completed(Instant now) {
  released_.reset();
  if (now >= held_until_) limit_ = std::min(limit_ + 1, slots_);
}

void ReleaseBrake::advance(Instant now) {
  if (limit_ == slots_ || now < rises_at_) return;
  limit_ = std::min(2 * limit_, slots_);
  rises_at_ = now + calm_;
}

std::optional<Instant> ReleaseBrake::next_rise() const {
  return limit_ < slots_ ? std::optional(rises_at_) : std::nullopt;
}

bool ReleaseBrake::halve(std::size_t running, Instant now) {
  const auto before = limit_;
  limit_ = std::max<std::size_t>(std::min(limit_, running) / 2, 1);
  lowered_at_ = now;
  rises_at_ = std::max(now, held_until_) + calm_;
  return limit_ < before;
}

}  // namespace postrider::core
