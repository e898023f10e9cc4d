#pragma once
/// \file
/// What the worlds have in common. A world plays one run on one thread, without real time: it draws
/// its setup, makes one move per step of the tape, and then heals and has to come to rest.

#include <chrono>
#include <iterator>
#include <string_view>
#include <vector>

#include <postrider/result.hpp>
#include <postrider/testing/manual_clock.hpp>

#include "simulator/choices.hpp"
#include "simulator/history.hpp"

namespace postrider::simulation {

/// Many times what leases, probes, retries and jumps of the clock add up to.
inline constexpr std::chrono::seconds time_to_recover{120};
/// An actor that needs more turns without any time passing is spinning.
inline constexpr int most_turns_at_once = 5000;

template <class Player>
struct MoveOf {
  void (Player::*make)();
  unsigned weight;
  bool always;  ///< else in half of the runs
};

/// The hostile phase: to the end of the tape, or to the first violation.
template <class Player, class Moves>
void play_moves(Player& player, const Moves& moves, Choices& choices, const History& history) {
  std::vector<unsigned> weights;
  weights.reserve(std::size(moves));
  for (const auto& move : moves)
    weights.push_back(move.always || choices.chance(50) ? move.weight : 0);
  while (!history.violation() && choices.next_step())
    (player.*moves[choices.weighted(weights)].make)();
}

[[nodiscard]] inline Error no_answer() {
  return {ErrorCode::unavailable, Disposition::retry, "no answer", "simulation", ""};
}

/// What the parts of a world share during a run.
struct Run {
  Choices& choices;
  History& history;
  std::string_view mutant;  ///< empty: none
  testing::ManualClock clock{};
  SplitMix random{0};  ///< ids and jitter: no choices worth shrinking

  [[nodiscard]] bool planted(std::string_view name) const { return mutant == name; }
  [[nodiscard]] Instant now() const { return clock.steady(); }
  void advance(milliseconds by) {
    clock.advance(by);
    history.advance(by);
  }
};

void play_worker_world(Run& run);
void play_inbox_world(Run& run);
void play_saga_world(Run& run);
void play_sql_world(Run& run);
void play_bystander_world(Run& run);
void play_turns_world(Run& run);
void play_stores_world(Run& run);
void play_subscribers_world(Run& run);
void play_reservations_world(Run& run);
void play_deployment_world(Run& run);

}  // namespace postrider::simulation
