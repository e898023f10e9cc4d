#include "core/worker/fetch_pace.hpp"

#include <chrono>
#include <utility>

namespace postrider::core {

void FetchPace::on_fetched(const TaskBatch& batch, Instant asked_at) {
  const bool may_gather = !batch.more && !batch.holds_slots;
  jobs_ += batch.tasks.size();
  if (may_gather && !batch.tasks.empty()) ++fetches_;
  const auto elapsed = asked_at - counts_since_;
  if (elapsed >= window) {
    const bool has_just_begun = std::exchange(is_on_trial_, false);
    if (heavy_rate_ && jobs_per_window(asked_at) < *heavy_rate_ / 2) {
      heavy_rate_.reset();
      if (has_just_begun) pauses_until_ = asked_at + pause_after_drop;
    } else if (!heavy_rate_ && asked_at >= pauses_until_ && fetches_ >= heavy_fetches &&
               elapsed < 2 * window) {
      heavy_rate_ = jobs_per_window(asked_at);
      is_on_trial_ = true;
    }
    begin_window(asked_at);
  }
  ready_at_ = heavy_rate_ && may_gather ? asked_at + gathering : Instant::min();
}

void FetchPace::begin_window(Instant now) {
  counts_since_ = now;
  fetches_ = jobs_ = 0;
}

double FetchPace::jobs_per_window(Instant now) const {
  return static_cast<double>(jobs_) / (std::chrono::duration<double>(now - counts_since_) / window);
}

}  // namespace postrider::core
