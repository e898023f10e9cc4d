#include "core/relay/poll_pace.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

namespace postrider::core {

PollPace::PollPace(const RelayOptions& options)
    : least_(options.adaptive_polling ? std::min(adaptive_least, options.sleep) : options.sleep),
      most_(options.adaptive_polling ? std::min(adaptive_most, options.sleep) : options.sleep),
      resting_(std::clamp(resting_pause, most_, options.sleep)) {}

Instant PollPace::on_woken(Instant now, bool claiming) {
  was_ever_woken_ = true;
  woken_ = true;
  trusts_wakeups_ = true;
  claim_again_ = claim_again_ || claiming;
  return std::max(now, claimed_at_ + gathering_);
}

milliseconds PollPace::pause_after(std::size_t found, Instant now) {
  measure_rate(found, now);
  claimed_at_ = now;
  const bool woken = std::exchange(woken_, false);
  if (found > 0 || woken || !active_at_) active_at_ = now;
  if (found > 0) {
    found_at_ = now;
    trusts_wakeups_ = woken;
  }
  if (std::exchange(claim_again_, false)) return gathering_;
  if (gathering_ > milliseconds::zero()) return std::max(gathering_, least_);
  if (may_rest(now)) return resting_;
  if (trusts_wakeups_ || !found_at_) return most_;
  const auto idle_time = std::chrono::ceil<milliseconds>(now - *found_at_);
  return std::clamp(idle_time / idle_time_per_pause, least_, most_);
}

void PollPace::measure_rate(std::size_t found, Instant now) {
  constexpr milliseconds period{100};
  constexpr std::int64_t rate_per_gathered_ms = 50;
  counted_ += found;
  if (!counting_since_) counting_since_ = now;
  const auto elapsed = std::chrono::floor<milliseconds>(now - *counting_since_);
  if (elapsed < period) return;
  counting_since_ = now;
  const auto rate = static_cast<std::int64_t>(std::exchange(counted_, 0)) * 1000 / elapsed.count();
  gathering_ =
      std::cmp_less(rate, heavy_rate)
          ? milliseconds::zero()
          : std::min({milliseconds(rate / rate_per_gathered_ms), longest_gathering, most_});
}

}  // namespace postrider::core
