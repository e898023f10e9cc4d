#include "core/jobs/job_verdict.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include "base/assert.hpp"
#include "base/utf8.hpp"
#include "core/jobs/job_expiry.hpp"
#include "core/jobs/job_hooks.hpp"
#include "core/jobs/job_isolation.hpp"

namespace postrider::core {
namespace {

constexpr milliseconds least_delay{1};
constexpr milliseconds longest_release_delay{60'000};
/// This is enough for `check` to report the job, and leaves its handler the other snoozes.
constexpr int max_counted_refusals = 10;
constexpr std::string_view suspect_detail = "its process crashed or froze; no attempt was used";
constexpr std::string_view may_have_run_detail =
    "its only attempt was cut short, and may have had its effect; check that before you retry it";
constexpr std::string_view unasked_code = "cancelled_unasked";
constexpr std::string_view unasked_detail = "the handler stopped although nobody had asked it to";

// From 0 to 1. The last bytes of a dispatch id are random.
double random_share(const DispatchId& dispatch) {
  const auto& bytes = dispatch.value().bytes();
  return (bytes[14] * 256 + bytes[15]) / 65536.0;
}

bool is_released_again(const Job& job, std::string_view code) {
  return job.last_code == code && job.snoozes + job.interruptions >= 2;
}

// It doubles from the third release on. The jitter separates jobs that fail because they meet.
milliseconds release_delay(const Job& job, const DispatchId& dispatch, std::string_view code) {
  if (!is_released_again(job, code)) return milliseconds::zero();
  const int doublings = std::min(job.snoozes + job.interruptions - 1, 6);
  const auto delay = std::min(milliseconds(1000 << doublings), longest_release_delay);
  return delay - std::chrono::floor<milliseconds>(delay * random_share(dispatch) / 2);
}

// What went wrong, in words that are safe to store.
struct Failure {
  std::string_view code;
  std::string detail;
};

// Whether an attempt has ended without a result. Only the last one's timeout or outage is known.
bool was_cut_short(const Job& job) {
  const auto& code = job.last_code;
  return job.interruptions > 0 || job.deaths > 0 || crashes_seen(job) > 0 ||
         code == job_code::timed_out || code == job_code::database_failed;
}

Failure in_doubt() {
  return {expired_in_doubt,
          "an attempt was cut short and may have had its effect; no other could start before "
          "the expiry time"};
}

// Equal for equal results and different for different ones; details are for people only.
std::string result_of(const JobOutcome& outcome) {
  std::string result(to_string(outcome.kind));
  const bool has_code =
      outcome.kind == JobOutcome::Kind::retry || outcome.kind == JobOutcome::Kind::fail;
  if (has_code) result += ":" + clean_text(outcome.code, JobOutcome::code_bytes);
  if (outcome.delay) result += ":" + std::to_string(outcome.delay->count());
  return result;
}

Failure failure_of(const WorkerDeath& death) {
  if (death.out_of_memory) return {job_code::out_of_memory, "the worker ran out of memory"};
  if (death.signal != 0) {
    return {job_code::worker_died, "signal " + std::to_string(death.signal)};
  }
  if (!death.exit_code) return {job_code::worker_died, {}};
  return {job_code::exited_without_result, "exit code " + std::to_string(*death.exit_code)};
}

/// Judges one end of one job; `update` begins as the row stands, with nothing used.
class Judgement {
 public:
  Judgement(const Job& job, const DispatchId& dispatch) : job_(&job) {
    POSTRIDER_ASSERT(job.attempts >= 0);
    update_.delivery_id = job.delivery_id;
    update_.dispatch_id = dispatch;
    update_.attempts = job.attempts;
    update_.deaths = job.deaths;
    update_.snoozes = job.snoozes;
    update_.interruptions = job.interruptions;
  }

  void judge(const JobOutcome& outcome) {
    update_.result = result_of(outcome);
    update_.error = outcome.error;
    const std::string_view code = outcome.code;
    const Failure failure{code.empty() ? job_code::handler_error : code, outcome.detail};
    switch (outcome.kind) {
      case JobOutcome::Kind::done:
        return complete(outcome);
      case JobOutcome::Kind::retry:
        return use_attempt(failure, outcome.delay);
      case JobOutcome::Kind::fail:
        return fail(failure);
      case JobOutcome::Kind::snooze:
        return snooze(outcome.delay.value_or(least_delay), {outcome.code, outcome.detail});
      case JobOutcome::Kind::cancelled:
        // Unless somebody has cancelled the job, it must not end without a trace.
        if (code != job_code::expired)
          return use_attempt({unasked_code, std::string(unasked_detail)}, std::nullopt);
        cancel();
        return set_failure(was_cut_short(*job_) ? in_doubt() : failure);
    }
  }

  void judge(const WorkerDeath& death) {
    auto failure = failure_of(death);
    update_.result = std::string(failure.code);
    if (!failure.detail.empty()) update_.result += ":" + failure.detail;
    ++update_.deaths;
    const bool has_vanished = death == WorkerDeath{};
    if (has_vanished && runs_only_once(*job_)) failure.detail = may_have_run_detail;
    const bool may_retry = (job_->on_worker_death == OnWorkerDeath::retry || has_vanished) &&
                           job_->deaths < job_->max_deaths;
    if (may_retry) return use_attempt(failure, std::nullopt);
    fail(failure);
  }

  void judge(const TimedOut&) {
    update_.result = job_code::timed_out;
    use_attempt({job_code::timed_out, "no result before the deadline"}, std::nullopt);
  }

  void judge(const Interrupted& interrupted) {
    update_.result = job_code::interrupted;
    if (job_->cancel_requested) return cancel();
    if (interrupted.may_have_begun && runs_only_once(*job_)) return fail_in_doubt();
    ++update_.interruptions;
    if (const int crashes = crashes_seen(*job_); crashes > 0)
      return wait(milliseconds::zero(), {suspect_code(crashes), std::string(suspect_detail)});
    wait(milliseconds::zero(),
         {job_code::interrupted, "interrupted and returned to the queue by its worker"});
  }

  void judge(const SendRefused& refused) {
    update_.result = std::string(job_code::send_refused) + ":" +
                     clean_text(refused.code, JobOutcome::code_bytes);
    auto detail = refused.code;
    if (!refused.detail.empty()) detail += ": " + refused.detail;
    use_attempt({job_code::send_refused, std::move(detail)}, std::nullopt);
  }

  [[nodiscard]] JobUpdate take() && { return std::move(update_); }

 private:
  void complete(const JobOutcome& outcome) {
    update_.status = DeliveryStatus::completed;
    if (outcome.code == job_code::result_not_json) {
      set_failure({job_code::result_not_json, "the result is not JSON, or was lost in a crash"});
    } else if (outcome.code == job_code::result_too_large ||
               outcome.result.size() > JobOutcome::max_result_bytes) {
      set_failure({job_code::result_too_large, "the result exceeds 256 KiB, so it was dropped"});
    } else {
      update_.result_json = outcome.result;
    }
  }

  // Only the number of retry delays limits attempts, however each one's delay came about.
  void use_attempt(const Failure& failure, std::optional<milliseconds> own_delay) {
    if (job_->cancel_requested) return cancel();
    if (job_->last_attempt()) return fail(failure);
    const auto next = job_->retry_delays[static_cast<std::size_t>(job_->attempts)];
    ++update_.attempts;
    update_.keeps_failure = true;
    wait(own_delay ? bounded(*own_delay) : next, failure);
  }

  void snooze(milliseconds delay, const Failure& why) {
    if (job_->cancel_requested) return cancel();
    // A deployment ends this wait, however long that takes.
    if (why.code == job_code::no_handler || why.code == job_code::invalid_payload) {
      update_.snoozes = std::min(job_->snoozes + 1, max_counted_refusals);
      return wait(bounded(delay), why);
    }
    if (why.code == job_code::database_failed && runs_only_once(*job_)) return fail_in_doubt();
    if (job_->snoozes >= JobOutcome::most_snoozes) {
      return fail({job_code::snoozed_too_often,
                   std::to_string(job_->snoozes) + " times; use retry, or longer delays"});
    }
    if (why.code == job_code::database_failed || why.code == job_code::not_started)
      delay = std::max(delay, release_delay(*job_, update_.dispatch_id, why.code));
    ++update_.snoozes;
    wait(bounded(delay), why);
  }

  void wait(milliseconds delay, const Failure& failure) {
    update_.status = DeliveryStatus::pending;
    update_.available_in = delay;
    set_failure(failure);
  }

  void fail(const Failure& failure) {
    if (job_->cancel_requested) return cancel();
    update_.status = DeliveryStatus::failed;
    update_.keeps_failure = true;
    ++update_.attempts;
    set_failure(failure);
  }

  void fail_in_doubt() { fail({job_code::may_have_run, std::string(may_have_run_detail)}); }

  void cancel() {
    update_.status = DeliveryStatus::cancelled;
    set_failure({job_code::cancelled, {}});
  }

  void set_failure(const Failure& failure) {
    update_.failure_code = clean_text(failure.code, JobOutcome::code_bytes);
    update_.failure_detail = clean_text(failure.detail, JobOutcome::detail_bytes);
  }

  static milliseconds bounded(milliseconds delay) {
    return std::clamp(delay, least_delay, JobOutcome::most_delay);
  }

  const Job* job_;
  JobUpdate update_;
};

}  // namespace

JobUpdate judge_job(const Job& job, const DispatchId& dispatch, const AttemptEnd& end,
                    const std::optional<WorkerId>& worker) {
  Judgement judgement(job, dispatch);
  std::visit([&](const auto& given) { judgement.judge(given); }, end);
  auto update = std::move(judgement).take();
  update.worker = worker;
  update.events = hook_events(job, update, end);
  return update;
}

JobUpdate judge_suspect(const Job& job, const DispatchId& dispatch, const AttemptEnd& end,
                        const std::optional<WorkerId>& worker) {
  if (!survives_crashes(job) && std::holds_alternative<WorkerDeath>(end))
    return judge_job(job, dispatch, end, worker);
  auto update = judge_job(job, dispatch, Interrupted{}, worker);
  if (update.status != DeliveryStatus::pending) return update;
  const int crashes = crashes_seen(job) + 1;
  update.failure_code = suspect_code(crashes);
  update.failure_detail = suspect_detail;
  if (crashes == 2) {
    update.available_in =
        std::chrono::floor<milliseconds>(JobIsolation::spread * random_share(dispatch));
  }
  return update;
}

JobUpdate judge_not_started(const Job& job, const DispatchId& dispatch, const WorkerId& worker) {
  auto update = judge_job(job, dispatch, not_begun, worker);
  if (update.status != DeliveryStatus::pending) return update;
  update.result = job_code::not_started;
  update.interruptions = job.interruptions;
  update.keeps_place = true;
  update.failure_code = job.last_code;
  update.failure_detail.clear();
  return update;
}

JobUpdate judge_cut_off(const Job& job, const DispatchId& dispatch, const WorkerId& worker) {
  auto update = judge_job(job, dispatch, Interrupted{}, worker);
  if (update.failure_code != job_code::interrupted) return update;
  update.available_in = release_delay(job, dispatch, job_code::database_failed);
  update.failure_code = job_code::database_failed;
  update.failure_detail = "its worker could not reach the database, and stopped it";
  return update;
}

bool keeps_losing_database(const Job& job) {
  return is_released_again(job, job_code::database_failed);
}

bool is_snooze(const AttemptEnd& end, std::string_view code) {
  const auto* const outcome = std::get_if<JobOutcome>(&end);
  return outcome != nullptr && outcome->kind == JobOutcome::Kind::snooze && outcome->code == code;
}

Job with_jitter(const Task& task) {
  auto job = task.job;
  if (!task.event || job.last_attempt()) return job;
  const auto header = task.event->headers.find(retry_jitter_header);
  if (header == task.event->headers.end()) return job;
  const auto& text = header->second;
  int percent = 0;
  std::from_chars(text.data(), text.data() + text.size(), percent);
  const double share = random_share(task.dispatch_id) * std::clamp(percent, 0, 100) / 100;
  auto& delay = job.retry_delays[static_cast<std::size_t>(job.attempts)];
  delay -= std::chrono::floor<milliseconds>(delay * share);
  return job;
}

JobUpdate cancelled_instead(JobUpdate update) {
  update.status = DeliveryStatus::cancelled;
  update.available_in = milliseconds::zero();
  update.failure_code = job_code::cancelled;
  update.failure_detail.clear();
  update.keeps_failure = false;
  update.events.clear();
  return update;
}

}  // namespace postrider::core
