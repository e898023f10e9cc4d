#pragma once
/// \file
/// Decides whose turn it is. The tape records the actor, not the policy's reasons, so a schedule
/// keeps its meaning while it is shrunk.

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "simulator/choices.hpp"

namespace postrider::simulation {

class Scheduler {
 public:
  static constexpr std::size_t most_actors = 8;

  enum class Policy : std::uint8_t {
    uniform,
    bursts,    ///< mostly the actor that had the last turn
    starving,  ///< seldom the first actor
    /// The ready actor of the highest priority, which drops to the lowest at up to three turns.
    /// Source: Burckhardt et al., "A Randomized Scheduler with Probabilistic Guarantees of Finding
    /// Bugs", ASPLOS 2010.
    pct,
  };

  /// Draws a policy. Ownership: `choices` is borrowed.
  explicit Scheduler(Choices& choices);

  /// Requires: 1 to `most_actors` actors.
  template <class Actors, class IsReady>
  [[nodiscard]] auto& choose(Actors& actors, IsReady is_ready) {
    std::bitset<most_actors> ready;
    for (std::size_t actor = 0; policy_ == Policy::pct && actor < actors.size(); ++actor)
      ready[actor] = is_ready(actors[actor]);
    return actors[choose_index(actors.size(), ready)];
  }

  [[nodiscard]] Policy policy() const { return policy_; }

 private:
  [[nodiscard]] std::size_t choose_index(std::size_t actors, std::bitset<most_actors> ready);

  Choices& choices_;
  Policy policy_;
  std::array<std::size_t, most_actors> by_priority_{};
  std::vector<std::size_t> change_points_;
  std::size_t turns_ = 0;
  std::size_t last_ = 0;
};

}  // namespace postrider::simulation
