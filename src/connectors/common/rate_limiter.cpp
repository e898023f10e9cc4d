#include "connectors/common/rate_limiter.hpp"

#include <algorithm>
#include <vector>

#include "base/shared_in_process.hpp"

namespace postrider::publisher {

struct RateLimiter::State {
  /// How long the others wait for a thread that wakes up late.
  static constexpr milliseconds lateness{10};

  struct Place {
    const RateLimiter* owner;
    Instant expected_at;
  };

  Mutex mutex;
  std::vector<Place> line POSTRIDER_GUARDED_BY(mutex);
  Instant free_at POSTRIDER_GUARDED_BY(mutex);
};

RateLimiter::RateLimiter(std::chrono::nanoseconds gap, const std::string& group,
                         const std::string& destination)
    : gap_(gap) {
  if (gap.count() <= 0) return;
  const auto make = [] { return std::make_shared<State>(); };
  state_ = group.empty() ? make() : shared_in_process<State>(group + '\n' + destination, make);
}

RateLimiter::~RateLimiter() {
  if (!state_) return;
  auto& state = *state_;
  const MutexLock lock(state.mutex);
  std::erase_if(state.line, [this](const auto& place) { return place.owner == this; });
}

milliseconds RateLimiter::try_acquire(Instant now) {
  if (!state_) return {};
  auto& state = *state_;
  const MutexLock lock(state.mutex);
  auto own = std::ranges::find(state.line, this, &State::Place::owner);
  if (own == state.line.end()) own = state.line.insert(own, {this, now});
  const auto ahead = std::count_if(state.line.begin(), own, [now](const auto& place) {
    return now <= place.expected_at + State::lateness;
  });
  own->expected_at = std::max(state.free_at, now) + ahead * gap_;
  if (own->expected_at > now) return std::chrono::ceil<milliseconds>(own->expected_at - now);
  state.line.erase(own);
  state.free_at = now + gap_;
  return {};
}

Outcome RateLimiter::turn_is_late() {
  return Outcome::throttled(
      milliseconds(100),
      "The route shares its rate with other stores or a replay, and waits for its turn.");
}

}  // namespace postrider::publisher
