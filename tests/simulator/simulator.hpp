#pragma once
/// \file
/// The deterministic simulator: `sweep` looks for a broken guarantee, `explain` tells
/// how it came about. What is simulated, and what is not: docs/internals/simulator.md.
///
/// The same seed plays the same schedule with the same version of Postrider.
/// Thread safety: functions without shared state. Blocking: they compute, and do no I/O.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/choices.hpp"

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
  late_commit_claimed,
  message_blamed,
  failure_within_run,
  route_behind,
  // routes
  rejoined_before_settle,
  route_lease_taken_over,
  route_lease_returned,
  // worker
  result_of_stale_dispatch,
  result_repeated,
  attempts_overlap,
  living_worker_declared_dead,
  death_retried,
  attempt_killed,
  running_job_cancelled,
  ticket_repeated,
  worker_recovers_alone,
  worker_replaces_relay,
  job_recalled,
  late_start_outlives_deadline,
  worker_slowed,
  suspect_isolated,
  // inbox
  copy_of_processed_message,
  receipt_awaited,
  effect_after_revocation,
  effect_commit_unknown,
  version_gap_awaited,
  content_conflict_kept,
  receiver_poison_found,
  copy_outlives_receipt,
  // saga
  compensation_retried,
  undo_before_action,
  undo_given_up,
  pivot_undecided,
  late_reply,
  stale_timer,
  saga_parked,
  // sql
  late_commit_read,
  late_rows_cut,
  writer_above_xmax,
  sequence_gap,
  writer_deadlock,
  takeover_waits_for_settle,
  sent_event_lost_in_failover,
  mark_of_restored_dump,
  numbering_went_back,
  passed_over_event_found,
};

/// In the order of `Situation`.
inline constexpr auto situation_names =
    std::to_array<std::string_view>({"duplicate",
                                     "late_copy_of_dead_letter",
                                     "outcome_after_takeover",
                                     "settle_fenced",
                                     "settle_of_dead_relay",
                                     "unknown_commit_applied",
                                     "unknown_commit_rolled_back",
                                     "late_outcome_stored",
                                     "dead_letter_retried",
                                     "held_event_routed",
                                     "poison_quarantined",
                                     "event_purged",
                                     "clean_stop",
                                     "forced_stop",
                                     "late_commit_claimed",
                                     "message_blamed",
                                     "failure_within_run",
                                     "route_behind",
                                     "rejoined_before_settle",
                                     "route_lease_taken_over",
                                     "route_lease_returned",
                                     "result_of_stale_dispatch",
                                     "result_repeated",
                                     "attempts_overlap",
                                     "living_worker_declared_dead",
                                     "death_retried",
                                     "attempt_killed",
                                     "running_job_cancelled",
                                     "ticket_repeated",
                                     "worker_recovers_alone",
                                     "worker_replaces_relay",
                                     "job_recalled",
                                     "late_start_outlives_deadline",
                                     "worker_slowed",
                                     "suspect_isolated",
                                     "copy_of_processed_message",
                                     "receipt_awaited",
                                     "effect_after_revocation",
                                     "effect_commit_unknown",
                                     "version_gap_awaited",
                                     "content_conflict_kept",
                                     "receiver_poison_found",
                                     "copy_outlives_receipt",
                                     "compensation_retried",
                                     "undo_before_action",
                                     "undo_given_up",
                                     "pivot_undecided",
                                     "late_reply",
                                     "stale_timer",
                                     "saga_parked",
                                     "late_commit_read",
                                     "late_rows_cut",
                                     "writer_above_xmax",
                                     "sequence_gap",
                                     "writer_deadlock",
                                     "takeover_waits_for_settle",
                                     "sent_event_lost_in_failover",
                                     "mark_of_restored_dump",
                                     "numbering_went_back",
                                     "passed_over_event_found"});

struct Violation {
  std::string_view guarantee;  ///< "G5", as in docs/start/guarantees.md, or "determinism"
  std::string message;
};

/// What a checker has judged, and how often it has exempted an event for each reason.
using Counts = std::map<std::string_view, std::uint64_t>;

struct WorldEffort {
  std::string_view world;
  std::uint64_t schedules = 0;  ///< with the second plays of seeds
  double processor_seconds = 0;
};

struct Sweep {
  std::uint64_t seeds = 0;  ///< played; with a violation, the last one has it
  std::vector<WorldEffort> worlds;
  std::uint64_t digest = 0;                                     ///< of everything that happened
  std::array<std::uint64_t, situation_names.size()> reached{};  ///< by so many seeds
  Counts counts;
  std::optional<Violation> violation;
};

struct Explanation {
  std::string_view world;
  Tape tape;
  std::vector<std::string> time_line;
  std::optional<Violation> violation;

  /// Of the hostile phase.
  [[nodiscard]] std::size_t steps() const { return tape.size() - 1; }
};

/// The known-bad variants that can be planted.
[[nodiscard]] std::vector<std::string_view> mutant_names();
[[nodiscard]] std::vector<std::string_view> world_names();

/// Plays `seeds` seeds from `first` on, up to the first violation. `on_seed` is called before each.
/// A seed is played in the mutant's world, or else in `only_world`, or else in every world. Among
/// all worlds, the costly `deployments` gets only `first` and every 250th seed after it. Alone, it
/// gets every seed, and plays only those a second time.
///
/// Requires: each name is empty, or one of `mutant_names` or `world_names`.
[[nodiscard]] Sweep sweep(std::uint64_t first, std::uint64_t seeds, std::string_view mutant = {},
                          const std::function<void(std::uint64_t)>& on_seed = {},
                          std::string_view only_world = {});

/// The time lines of one seed. If it breaks a guarantee there is just one: that of a shrunk
/// schedule which breaks the same.
///
/// Requires: as `sweep`.
[[nodiscard]] std::vector<Explanation> explain(std::uint64_t seed, std::string_view mutant = {},
                                               std::string_view only_world = {});

/// Plays the tape of an `Explanation`. Requires: `world` exists, and `mutant` is empty or its own.
[[nodiscard]] Explanation replay(std::string_view world, Tape tape, std::string_view mutant = {});

}  // namespace postrider::simulation
