#include "service/step_limit.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

namespace postrider::service {

std::optional<milliseconds> StepLimit::Place::enter(Instant now) {
  const MutexLock lock(limit_.mutex_);
  auto& waiting = limit_.waiting_;
  if (list_ == nullptr) position_ = waiting.insert(waiting.end(), entry_);
  list_ = &waiting;
  if (position_ != waiting.begin()) return Strand::until_woken;
  if (const auto pause = limit_.pause_of(entry_.store, now)) return pause;
  position_->begun_at = now;
  list_ = &limit_.running_;
  list_->splice(list_->end(), waiting, position_);
  limit_.wake_first();
  return std::nullopt;
}

void StepLimit::Place::leave() {
  if (list_ == nullptr) return;
  const MutexLock lock(limit_.mutex_);
  list_->erase(position_);
  list_ = nullptr;
  limit_.wake_first();
}

std::optional<milliseconds> StepLimit::pause_of(const void* store, Instant now) const {
  std::vector<const void*> others;
  for (auto step = running_.rbegin(); step != running_.rend(); ++step) {
    const auto hangs_at = step->begun_at + hung_after_;
    if (hangs_at <= now) break;
    if (step->store == store || std::ranges::count(others, step->store) > 0) continue;
    others.push_back(step->store);
    if (others.size() >= max_stores_) return std::chrono::ceil<milliseconds>(hangs_at - now);
  }
  return std::nullopt;
}

void StepLimit::wake_first() {
  if (!waiting_.empty()) waiting_.front().strand->wake();
}

}  // namespace postrider::service
