#include "simulator/scheduler.hpp"

#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

namespace postrider::simulation {

Scheduler::Scheduler(Choices& choices)
    : choices_(choices),
      policy_(choices.one_of({Policy::uniform, Policy::bursts, Policy::starving, Policy::pct})) {
  constexpr std::size_t turns_of_a_run = 200;
  constexpr std::size_t most_change_points = 3;
  std::iota(by_priority_.begin(), by_priority_.end(), 0U);
  for (std::size_t place = 0; place + 1 < most_actors; ++place)
    std::swap(by_priority_[place], by_priority_[place + choices.below(most_actors - place)]);
  while (change_points_.size() < most_change_points)
    change_points_.push_back(choices.below(turns_of_a_run));
  change_points_.resize(choices.below(most_change_points + 1));
}

std::size_t Scheduler::choose_index(std::size_t actors, std::bitset<most_actors> ready) {
  std::array<unsigned, most_actors> weights{};
  if (policy_ == Policy::pct && ready.any()) {
    if (std::ranges::count(change_points_, turns_) > 0) {
      std::stable_partition(by_priority_.begin(), by_priority_.end(),
                            [&](auto actor) { return actor != last_; });
    }
    weights[*std::ranges::find_if(by_priority_, [&](auto actor) { return ready.test(actor); })] = 1;
  } else {
    weights.fill(10);
    if (policy_ == Policy::bursts) weights[last_] = 300;
    if (policy_ == Policy::starving) weights.front() = 1;
  }
  ++turns_;
  last_ = choices_.weighted(std::span(weights).first(actors));
  return last_;
}

}  // namespace postrider::simulation
