#pragma once
/// \file
/// Decides whose fault the end of an attempt is, and adds its result to the `ResultQueue`. What
/// that means for the job is in job_verdict.hpp.
///
/// Invariant: an attempt gets at most one result, and a job is charged only with its own failures.
/// It is not charged with a stop that the worker has asked for, an outage of the handler or the
/// database, or a crash that another job may have caused.

#include <cstddef>
#include <deque>
#include <set>

#include "core/worker/handler_circuit.hpp"
#include "core/worker/result_queue.hpp"

namespace postrider::core {

/// What has happened to an attempt, as far as its result depends on it.
struct AttemptFacts {
  Job job;
  Notice about;  ///< the job's ids and names, and the dispatch id
  bool by_ticket = false;
  bool is_awaited = false;  ///< Another job may wait until its result is recorded.
  bool waits = false;       ///< It is known not to have begun.
  bool recalled = false;
  bool stop_asked = false;
  bool cut_off = false;  ///< It was asked to stop because heartbeats fail.
  bool killed = false;
  bool overdue = false;    ///< Its deadline has passed, and its result waits until it ends.
  bool suspected = false;  ///< Its process failed while it ran others, too.
  bool decided = false;    ///< It has a result already.
  bool lost = false;       ///< Others have the job, so only a reported result is worth recording.
  bool logged_stale = false;

  [[nodiscard]] bool is_current() const { return !decided && !lost; }
};

class AttemptJudge {
 public:
  /// A service manager signals the worker and its commands in no particular order. A command that
  /// such a signal has ended counts as crashed only if the worker is not stopped within this time.
  static constexpr milliseconds stop_signal_window{500};

  /// Ownership: all references are borrowed, including the id, which may change.
  AttemptJudge(CurrentStep& step, const WorkerPhase& phase, const WorkerId& worker,
               ResultQueue& results, bool keeps_errors, bool shares_process, Random& random);

  /// Returns `Interrupted` for an attempt that ended because the worker wanted it to.
  [[nodiscard]] static AttemptEnd interpret(const AttemptFacts& attempt, AttemptEnd reported);

  void on_started() { circuit_.on_started(step_.now()); }
  /// Takes what `interpret` has returned. `has_company` says that other jobs are running or due.
  /// Returns false if the attempt never gets a result.
  bool on_ended(AttemptFacts&& attempt, const AttemptEnd& end, EndCause cause, bool has_company);
  /// Judges by `end` alone. With `may_wait`, a plain success need not be recorded at once.
  void decide(const Job& job, Notice about, const AttemptEnd& end, bool may_wait = false);
  /// Judges an attempt whose handler has not reported.
  void decide_unfinished(const AttemptFacts& attempt, const AttemptEnd& end);
  void decide_not_started(const Job& job, Notice about);
  void decide_stray(const StoredAttempt& stray);

  /// These four are about the attempts that are in their `stop_signal_window`.
  void decide_signalled();
  [[nodiscard]] std::size_t undecided() const { return signalled_.size(); }
  void erase_held(std::set<DispatchId>& dispatches) const;
  [[nodiscard]] Instant wake_at() const {
    return signalled_.empty() ? Instant::max() : signalled_.front().until;
  }

  [[nodiscard]] const HandlerCircuit& circuit() const { return circuit_; }

 private:
  using Kind = ResultQueue::Kind;
  struct Signalled {
    AttemptFacts attempt;
    AttemptEnd end;
    Instant until{};
  };

  void decide_by_cause(AttemptFacts&& attempt, const AttemptEnd& end, EndCause cause,
                       bool has_company);
  void decide_suspect(const AttemptFacts& attempt, const AttemptEnd& end);
  void blame_handler(const AttemptFacts& attempt, const AttemptEnd& end, milliseconds delay);
  void release(JobUpdate&& update, Notice about);

  CurrentStep& step_;
  const WorkerPhase& phase_;
  const WorkerId& worker_;
  ResultQueue& results_;
  const bool keeps_errors_;
  const bool shares_process_;
  HandlerCircuit circuit_;
  std::deque<Signalled> signalled_;  // oldest first
};

}  // namespace postrider::core
