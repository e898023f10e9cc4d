#include "core/jobs/database_watch.hpp"

#include <algorithm>
#include <utility>

namespace postrider::core {

DatabaseWatch::DatabaseWatch(milliseconds dead_after, milliseconds period)
    : dead_after_(dead_after),
      period_(std::min(period, std::max(dead_after / 4, milliseconds(1)))),
      resting_period_(std::clamp(dead_after / 6, period_, resting_periods * period_)) {}

void DatabaseWatch::begin(bool continuous, Instant now) {
  continuous_ = continuous;
  interrupted_ = interrupted_ || continuous;
  begun_at_ = continuous ? std::optional(now) : std::nullopt;
  answered_at_.reset();
}

// A gap between two answers is an outage that raised no error: a stalled server, a locked file, a
// suspended host, or a jump of the database's clock.
void DatabaseWatch::on_answer(const LostBatch& batch, Instant now) {
  idle_answers_ = batch.idle ? std::min(idle_answers_ + 1, resting_periods) : 0;
  if (!batch.at) return;
  const auto at = *batch.at;
  const bool gap = continuous_ && answered_at_ && at - *answered_at_ > dead_after_ / 2;
  const auto before = reachable_since_;
  if (std::exchange(interrupted_, false) || gap) reachable_since_ = at;
  reachable_since_ = std::max(reachable_since_, batch.server_started_at.value_or(Timestamp()));
  reachable_since_ = std::min(reachable_since_, at);
  if (reachable_since_ != before) dispatches_watched_since_ = reachable_since_;
  // A job can be dispatched while the first call waits for a lock. A short wait is not an outage.
  if (begun_at_ && now - *begun_at_ <= dead_after_ / 2) {
    dispatches_watched_since_ = at - std::chrono::ceil<milliseconds>(now - *begun_at_);
  }
  begun_at_.reset();
  answered_at_ = at;
  received_at_ = now;
}

void DatabaseWatch::on_failure() {
  interrupted_ = true;
  begun_at_.reset();
  answered_at_.reset();
}

LostCutoffs DatabaseWatch::cutoffs(Instant now) const {
  if (!answered_at_) return {};
  const auto elapsed = std::chrono::floor<milliseconds>(now - received_at_);
  const Timestamp at = *answered_at_ + std::min(elapsed, period());
  if (at - reachable_since_ < dead_after_) return {{}, at, dispatches_watched_since_};
  return {at - dead_after_, at, {}};
}

}  // namespace postrider::core
