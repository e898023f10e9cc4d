#pragma once
/// \file
/// What becomes of a job after an attempt. The whole policy of jobs is this one function.

#include <optional>
#include <string_view>

#include <postrider/job.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

inline constexpr Interrupted not_begun{.may_have_begun = false};

/// A job with a single attempt never starts a second time, unless its handler snoozes.
[[nodiscard]] inline bool runs_only_once(const Job& job) {
  return job.retry_delays.empty();
}

[[nodiscard]] inline bool survives_crashes(const Job& job) {
  return job.max_deaths > 0 && !runs_only_once(job);
}

/// Judges how the attempt `dispatch` of `job` ended, which `worker` ran if that is known.
///
/// - done completes; fail fails; cancelled, and any end but done after a cancel request, cancels.
/// - retry, timed out and a refused hand-over use an attempt: pending after the next delay (or the
///   handler's own) while one is left, else failed.
/// - snooze uses none, at most `JobOutcome::most_snoozes` times. The codes no_handler and
///   invalid_payload have no limit. With database_failed, repetitions wait longer.
/// - interrupted uses none and is due at once, unless the job `runs_only_once` and may have begun.
/// - a death follows `on_worker_death`: failed, or an attempt is used while `max_deaths` lasts.
///   Codes: worker_died with the signal in the detail, oom_killed, exited_without_result.
///
/// What fails, or uses an attempt, joins the history of the job. The events of its hooks are in the
/// update.
[[nodiscard]] JobUpdate judge_job(const Job& job, const DispatchId& dispatch, const AttemptEnd& end,
                                  const std::optional<WorkerId>& worker = std::nullopt);

/// Judges an attempt whose process crashed or froze, maybe by no fault of this job. It is charged
/// nothing, and its code records the suspicion; see job_isolation.hpp. A job that must not run
/// again after any crash fails.
[[nodiscard]] JobUpdate judge_suspect(const Job& job, const DispatchId& dispatch,
                                      const AttemptEnd& end, const std::optional<WorkerId>& worker);

/// Returns a job that has not begun to its place in the queue. Nothing is counted, and it keeps its
/// code.
[[nodiscard]] JobUpdate judge_not_started(const Job& job, const DispatchId& dispatch,
                                          const WorkerId& worker);

/// Releases a job that its worker has stopped because it could not reach the database.
[[nodiscard]] JobUpdate judge_cut_off(const Job& job, const DispatchId& dispatch,
                                      const WorkerId& worker);

/// Whether the job's last dispatch lost the database, and it has been released before that, too.
[[nodiscard]] bool keeps_losing_database(const Job& job);

[[nodiscard]] bool is_snooze(const AttemptEnd& end, std::string_view code);

/// Returns the task's job, with its next retry delay shortened by a random part if its event has
/// the header `retry_jitter_header`.
[[nodiscard]] Job with_jitter(const Task& task);

/// The same end of a job that a person wants cancelled, which the judge could not know.
[[nodiscard]] JobUpdate cancelled_instead(JobUpdate update);

}  // namespace postrider::core
