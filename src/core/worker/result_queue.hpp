#pragma once
/// \file
/// The results of attempts, from their decision until the store has them.
///
///   add ─▶ waiting ─▶ being recorded ─▶ answered, counted and logged
///             ▲            │
///             └────────────┘ the call failed, or the row was locked (see locked_rows.hpp)
///
/// Invariant: a result leaves only with the store's answer, or is counted as unrecorded. One that
/// is locked or refused holds up no other.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <vector>

#include "core/jobs/locked_rows.hpp"
#include "core/worker/current_step.hpp"
#include "core/worker/worker_phase.hpp"

namespace postrider::core {

class ResultQueue {
 public:
  /// How a result is counted and logged.
  enum class Kind : std::uint8_t {
    reported,
    snoozed,
    crashed,
    released_by_stop,
    released,
    not_started
  };
  struct Entry {
    JobUpdate update;
    Kind kind = Kind::reported;
    Notice about;
    bool may_wait = false;  ///< for the `record_interval`, because nothing depends on it
    bool logged_stale = false;
    bool logged_lock = false;
  };

  /// Ownership: `step` and `phase` are borrowed.
  ResultQueue(CurrentStep& step, const WorkerPhase& phase, milliseconds record_interval)
      : step_(step), phase_(phase), record_interval_(record_interval) {}

  void add(JobUpdate&& update, Kind kind, Notice&& about, bool may_wait = false);
  /// An attempt has reported after its result was decided. A dispatch gets one warning, for this or
  /// for the store's answer to what was decided instead.
  void on_late_report(const Notice& about);
  void retry_locked();

  /// Until when the waiting results may wait for others, while they are fewer than `batch`.
  [[nodiscard]] Instant collects_until(std::size_t batch) const;
  /// Asks the store to record the next batch. One of the next three functions answers it.
  void record();
  void on_answers(const std::vector<RecordAnswer>& answers);
  void on_failure();
  /// Returns the dispatch whose result is given up, once that is known.
  [[nodiscard]] std::optional<DispatchId> on_refusal(const Error& error);
  void count_unrecorded(std::size_t attempts) { report_.unrecorded += attempts; }

  [[nodiscard]] bool has_waiting() const { return !waiting_.empty(); }
  /// Leaves out those that wait for a locked row.
  [[nodiscard]] std::size_t size() const { return waiting_.size() + recording_.size(); }
  [[nodiscard]] const std::vector<Entry>& recording() const { return recording_; }
  [[nodiscard]] const LockedRows<Entry>& locked() const { return locked_; }
  /// Whether a job is on its way back to its place in its queue.
  [[nodiscard]] bool returns_a_job() const;
  void erase_held(std::set<DispatchId>& dispatches) const;
  [[nodiscard]] const WorkerReport& report() const { return report_; }

 private:
  // A result that has waited this long for a locked row is reported.
  static constexpr milliseconds lock_warning_time{5000};
  // As many rows as one transaction should hold.
  static constexpr std::size_t max_batch = 1000;

  void put_back();
  void on_answer(Entry&& entry, RecordAnswer answer);
  void on_locked(Entry&& entry);
  void on_accepted(Entry&& entry);
  [[nodiscard]] NoticeKind count_pending(Kind kind);
  void log_stale(const Notice& about);

  CurrentStep& step_;
  const WorkerPhase& phase_;
  const milliseconds record_interval_;
  std::deque<Entry> waiting_;
  std::vector<Entry> recording_;
  LockedRows<Entry> locked_;
  Instant interval_ends_{};
  std::size_t one_by_one_ = 0;  // So many were refused together, and one of them is at fault.
  WorkerReport report_;
};

}  // namespace postrider::core
