#pragma once
/// \file
/// Finds the job that crashes a process which runs many jobs at once.
///
/// A crash with several jobs in the process charges none of them. Each becomes a *suspect*, which
/// its reason code records. Most crashes are nobody's fault, so the measures grow with the crashes
/// that a job has seen in a row:
///
///   1  it runs again at once, with all others
///   2  the suspects are spread over `spread`, so that a third crash hits fewer of them
///   3  `brief`: it has the process to itself for `probation`, and waits only for younger jobs
///   4  `strong`: it runs alone, as does a job after a crash of its own
///
/// A crash with one job in the process is that job's, unless it may have come from outside; see
/// `is_forgiven`. The suspicion ends with any result that the job's handler reports.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string_view>

#include <postrider/clock.hpp>
#include <postrider/job.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

enum class JobSuspicion : std::uint8_t { none, brief, strong };

/// The crashes that a job has seen in a row. From the second on it is the job's count of
/// interruptions, so earlier releases bring its isolation forward.
[[nodiscard]] int crashes_seen(const Job& job);
[[nodiscard]] JobSuspicion suspicion_of(const Job& job);
/// The reason code of a job that has seen so many crashes. Requires: at least one.
[[nodiscard]] std::string_view suspect_code(int crashes);

/// Whether a job that was alone in a shared process is only a suspect of this crash. That is so if
/// it may be retried, nothing shows that the process ended itself, and the job has not yet seen
/// enough crashes to run alone.
[[nodiscard]] bool is_forgiven(const Job& job, const WorkerDeath& death);

/// A worker whose jobs share a process has a UUID of version 8 as its id. Whoever finds the jobs of
/// a dead worker needs to know this, and learns nothing of that worker but its id.
[[nodiscard]] WorkerId as_shared_process(const WorkerId& id);

/// A worker's side: it holds one suspect at a time, and fetches nothing beside it.
class JobIsolation {
 public:
  static constexpr milliseconds spread{5'000};
  static constexpr milliseconds probation{10'000};

  /// Whether a fetched job has to go back to its queue, because the worker has a suspect.
  [[nodiscard]] bool turns_away(const Job& job) const;
  /// The suspect waits until the process is its own. Requires: no other suspect waits.
  void admit(Task task, Instant fetched_at);
  [[nodiscard]] const Task* waiting() const { return waiting_ ? &*waiting_ : nullptr; }
  /// When the waiting suspect has to be given back, because its stored deadline cannot be extended
  /// for much longer.
  [[nodiscard]] Instant waits_until() const;
  /// Returns the waiting suspect with a fresh timeout.
  [[nodiscard]] Task start(Instant now);
  /// An attempt has ended or is stuck, or the waiting suspect was given back.
  void on_ended(const DispatchId& dispatch);
  /// A fetch has been answered. Call it before `admit`.
  void on_fetched() { one_by_one_ = false; }

  /// How many of `wanted` jobs may be fetched now, while `fetching` others are on their way.
  [[nodiscard]] std::size_t allowance(std::size_t wanted, std::size_t fetching, Instant now) const;
  /// When the running suspect's probation ends; nothing if that is not in the future.
  [[nodiscard]] std::optional<Instant> probation_ends(Instant now) const;

 private:
  [[nodiscard]] milliseconds time_limit() const;

  std::optional<Task> waiting_;
  Instant fetched_at_{};
  std::optional<DispatchId> running_;
  Instant alone_until_{};
  // Suspects come in a row, and a larger fetch would give most of them back.
  bool one_by_one_ = false;
};

/// A job reaper's side: tells which of the lost attempts are only suspects of their crash.
class SharedCrashes {
 public:
  void on_found(const LostBatch& batch);
  /// Requires: the attempt is of the latest batch.
  [[nodiscard]] bool includes(const LostAttempt& attempt) const;

 private:
  std::set<WorkerId> workers_;
};

}  // namespace postrider::core
