#include "core/relay/poll_pace.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

namespace postrider::core {

PollPace::PollPace(const RelayOptions& options)
    : least_(options.adaptive_polling ? std::min(adaptive_least, options.sleep) : options.sleep),
      most_(options.adaptive_polling ? std::min(adaptive_most, options.sleep) : options.sleep),
      most_unwoken_(std::clamp(options.max_poll_pause, least_, most_)),
      resting_(std::clamp(resting_pause, most_, options.sleep)),
      cheap_polls_(options.cheap_polls) {}

Instant PollPace::on_woken(Instant now, bool claiming) {
  was_ever_woken_ = true;
  woken_ = true;
  trusts_wakeups_ = true;
  claim_again_ = claim_again_ || claiming;
  if (cheap_polls_) rechecks_since_ = now;
  return std::max(now, claimed_at_ + pause_before_woken_claim());
}

milliseconds PollPace::pause_before_woken_claim() const {
  return doubts_wakeups() ? std::max(gathering_, most_unwoken_) : gathering_;
}

bool PollPace::expects_nothing(Instant now) const noexcept {
  if (!cheap_polls_) return is_idle(now);
  return gathering_ == milliseconds::zero() && (doubts_wakeups() || !(woken_ || repeats_claim_));
}

milliseconds PollPace::pause_after(std::size_t found, Instant now) {
  measure_rate(found, now);
  claimed_at_ = now;
  const bool woken = std::exchange(woken_, false);
  if (found > 0 || woken || !active_at_) active_at_ = now;
  if (found > 0) {
    found_at_ = now;
    trusts_wakeups_ = woken || rechecks_since_.has_value();
    false_wakeups_ = 0;
  } else if (woken && cheap_polls_ && !doubts_wakeups()) {
    ++false_wakeups_;
  }
  if (rechecks_since_ && now - *rechecks_since_ >= most_) rechecks_since_.reset();
  repeats_claim_ = std::exchange(claim_again_, false);
  if (repeats_claim_) return pause_before_woken_claim();
  if (gathering_ > milliseconds::zero()) return std::max(gathering_, least_);
  if (!rechecks_since_) return polling_pause(now);
  const auto waited = std::chrono::ceil<milliseconds>(now - *rechecks_since_);
  return std::min(std::max({waited, first_recheck, pause_before_woken_claim()}),
                  polling_pause(now));
}

milliseconds PollPace::polling_pause(Instant now) const {
  if (may_rest(now)) return resting_;
  if (trusts_wakeups_ && is_listening_) return most_;
  if (trusts_wakeups_ || !found_at_) return most_unwoken_;
  const auto idle_time = std::chrono::ceil<milliseconds>(now - *found_at_);
  return std::clamp(idle_time / idle_time_per_pause, least_, most_unwoken_);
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
