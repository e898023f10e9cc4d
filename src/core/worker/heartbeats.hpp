#pragma once
/// \file
/// A worker's identity, and the heartbeats that keep others from declaring it dead.
///
/// Invariant: at most one heartbeat is open. After the last one that succeeded, the worker first
/// stops fetching and is then *cut off*, both before `dead_after` has passed. An id that was
/// declared dead never gets another job.

#include <algorithm>
#include <cstddef>
#include <optional>

#include "core/failure/backoff.hpp"
#include "core/worker/current_step.hpp"

namespace postrider::core {

class Heartbeats {
 public:
  /// Ownership: `step`, `ids` and `random` are borrowed.
  Heartbeats(CurrentStep& step, WorkerInfo info, const WorkerOptions& options, bool shares_process,
             IdGenerator& ids, Random& random);

  [[nodiscard]] const WorkerInfo& info() const { return info_; }

  /// Makes the next heartbeat due now.
  void hurry() { next_at_ = std::min(next_at_, step_.now()); }
  void announce(WorkerState state);
  /// A stored deadline may pass while its row is locked, and a job reaper could be first when the
  /// lock ends. So heartbeats say whether a result or an update of an attempt waits for a lock.
  void watch_locks(bool results_wait);
  void on_update_locked() { updates_wait_ = true; }
  /// Another call has found that the store does not know this worker. It is in doubt until the
  /// next heartbeat tells what became of it.
  void on_unknown();
  [[nodiscard]] bool is_in_doubt() const { return in_doubt_; }

  /// Returns whether `send` has to be called now. A worker that `is_finished` signs off with it.
  [[nodiscard]] bool prepare(bool is_finished);
  /// Returns the worker as the heartbeat has to describe it.
  [[nodiscard]] WorkerInfo send(std::size_t stuck);
  /// A worker that was declared dead goes on under a new id, unless it `shuts_down`.
  void on_answer(const worker_input::Beaten& beaten, bool shuts_down);
  void on_failure(const Error& error);

  [[nodiscard]] bool failing() const { return backoff_.failing(); }
  [[nodiscard]] bool is_registered() const { return last_success_.has_value(); }
  [[nodiscard]] bool has_signed_off() const { return signed_off_; }
  /// Nothing is fetched that others may soon believe to be without a worker.
  [[nodiscard]] Instant fetch_until() const;
  /// Whether jobs that were fetched under this id are still the worker's own.
  [[nodiscard]] bool vouch_for(const WorkerId& id) const;
  /// Returns true once when the worker is cut off.
  [[nodiscard]] bool take_cut_off();
  [[nodiscard]] Instant wake_at(bool has_attempts) const;

 private:
  // So long after the last heartbeat that succeeded nothing more is fetched.
  static constexpr int silent_periods = 3;
  // So long before others may declare this worker dead it ends what it runs.
  static constexpr int margin_periods = 2;
  static constexpr milliseconds min_backoff{100};

  void set_id(const WorkerId& id);

  CurrentStep& step_;
  IdGenerator& ids_;
  const milliseconds period_;
  const milliseconds cut_off_after_;
  const bool shares_process_;
  WorkerInfo info_;
  Backoff backoff_;
  Instant next_at_{};
  std::optional<Instant> last_success_;  // when it was asked for
  bool open_ = false;
  bool cut_off_ = false;
  bool in_doubt_ = false;
  bool updates_wait_ = false;
  bool waits_for_lock_ = false;
  bool lock_reported_ = false;  // by the last heartbeat
  bool signing_off_ = false;
  bool signed_off_ = false;
};

}  // namespace postrider::core
