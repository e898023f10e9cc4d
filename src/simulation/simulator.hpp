#pragma once
/// \file
/// The deterministic simulator of the relay: `sweep` looks for a broken guarantee, `explain` tells
/// how it came about. What is simulated, and what is not: docs/extend/simulator.md.
///
/// The same seed plays the same schedule with the same version of Postrider.
/// Thread safety: functions without shared state. Blocking: they compute, and do no I/O.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace postrider::simulation {

/// What is rare and has to happen in some run: a simulator that never gets there proves nothing.
enum class Situation : std::uint8_t {
  duplicate,
  late_copy_of_dead_letter,
  outcome_after_takeover,
  settle_fenced,
  settle_of_dead_relay,
  unknown_commit_applied,
  unknown_commit_rolled_back,
  late_outcome_stored,
  dead_letter_retried,
  held_event_routed,
  poison_quarantined,
  event_purged,
  clean_stop,
  forced_stop,
};

/// In the order of `Situation`.
inline constexpr auto situation_names = std::to_array<std::string_view>(
    {"duplicate", "late_copy_of_dead_letter", "outcome_after_takeover", "settle_fenced",
     "settle_of_dead_relay", "unknown_commit_applied", "unknown_commit_rolled_back",
     "late_outcome_stored", "dead_letter_retried", "held_event_routed", "poison_quarantined",
     "event_purged", "clean_stop", "forced_stop"});

struct Violation {
  std::string_view guarantee;  ///< "G5", as in docs/guarantees.md, or "determinism"
  std::string message;
};

struct Sweep {
  std::uint64_t seeds = 0;      ///< played; with a violation, the last one has it
  std::uint64_t schedules = 0;  ///< played: each seed twice
  std::uint64_t digest = 0;     ///< of everything that happened
  std::array<std::uint64_t, situation_names.size()> reached{};  ///< by so many seeds
  std::optional<Violation> violation;
};

struct Explanation {
  std::size_t steps = 0;  ///< of the hostile phase, after shrinking
  std::vector<std::string> time_line;
  std::optional<Violation> violation;
};

/// The known-bad variants that can be planted.
[[nodiscard]] std::vector<std::string_view> mutant_names();

/// Plays `seeds` seeds from `first` on, up to the first violation. `on_seed` is called before each.
///
/// Requires: `mutant` is empty or one of `mutant_names`.
[[nodiscard]] Sweep sweep(std::uint64_t first, std::uint64_t seeds, std::string_view mutant = {},
                          const std::function<void(std::uint64_t)>& on_seed = {});

/// The time line of one seed; if it breaks a guarantee, of a shrunk schedule that breaks the same.
///
/// Requires: as `sweep`.
[[nodiscard]] Explanation explain(std::uint64_t seed, std::string_view mutant = {});

}  // namespace postrider::simulation
