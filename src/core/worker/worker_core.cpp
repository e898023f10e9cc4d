// Inputs: what a step changes before the next actions are planned.
#include "core/worker/worker_core.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/assert.hpp"
#include "core/jobs/job_expiry.hpp"
#include "core/jobs/job_notices.hpp"
#include "core/jobs/job_verdict.hpp"
#include "values/subscriber.hpp"

namespace postrider::core {
namespace {

/// How long a worker passes over the jobs that its handler lacks, whatever delay that asks for.
constexpr milliseconds min_lack_pause{1000};
constexpr milliseconds max_lack_pause{60'000};
/// A fetch that takes longer has been held up, for example by a lock.
constexpr milliseconds max_usual_fetch{1000};

// The worker has logged in before it began, so a refused login means that the password is being
// rotated. That is an outage.
bool ends_the_worker(const Error& error) {
  return error.disposition == Disposition::stop && error.code != ErrorCode::auth_failed;
}

WorkerAbilities with_max_slots(WorkerAbilities abilities, std::size_t slots) {
  abilities.slots = std::min(abilities.slots, slots);
  return abilities;
}

std::optional<AttemptEnd> end_before_start(const Task& task, Instant::duration age,
                                           bool may_start) {
  if (task.expired) return expired_outcome();
  if (!may_start || task.job.cancel_requested) return not_begun;
  if (age >= task.until_timeout) return TimedOut{};
  if (task.malformed.empty()) return std::nullopt;
  return JobOutcome{JobOutcome::Kind::fail, std::string(job_code::undecodable), task.malformed,
                    std::nullopt};
}

}  // namespace

WorkerCore::WorkerCore(WorkerInfo info, WorkerOptions options, Abilities abilities,
                       IdGenerator& ids, Random& random, GroupMember* member)
    : options_(std::move(options)),
      abilities_(with_max_slots(abilities, options_.concurrency)),
      member_(member),
      step_(info.name),
      phase_(options_, abilities_.can_kill),
      heartbeats_(step_, std::move(info), options_, abilities_.shares_process, ids, random),
      calls_(step_, abilities_.calls_overlap, random),
      results_(step_, phase_, options_.record_interval),
      judge_(step_, phase_, heartbeats_.info().id, results_, options_.keep_errors,
             abilities_.shares_process, random),
      take_plan_(options_.queues, options_.poll),
      shares_(options_.queues, abilities_.slots),
      attempts_(step_, options_, abilities_, judge_, member),
      capacity_(step_, options_, abilities_.slots),
      broker_(step_, random) {
  POSTRIDER_ASSERT(abilities_.slots > 0);
}

std::vector<WorkerAction> WorkerCore::step(WorkerInput input, Instant now) {
  std::vector<WorkerInput> inputs;
  inputs.push_back(std::move(input));
  return step(std::move(inputs), now);
}

std::vector<WorkerAction> WorkerCore::step(std::vector<WorkerInput> inputs, Instant now) {
  step_.begin(now);
  if (member_ != nullptr && member_->take_shared_crash()) attempts_.mark_suspected();
  for (auto& input : inputs)
    if (!done()) std::visit([&](auto& given) { on(given); }, input);
  if (!phase_.is(WorkerPhase::idle) && !done()) plan();
  return step_.finish();
}

void WorkerCore::on(worker_input::Begin& begin) {
  phase_.enter(WorkerPhase::running, step_.now());
  if (begin.source) broker_.enable();
  shares_.declare(begin.subscribers);
  heartbeats_.announce(WorkerState::running);
  calls_.begin();
  if (stop_early_) become_quiet();
}

void WorkerCore::on(worker_input::Stop&) {
  if (phase_.is(WorkerPhase::idle)) {
    stop_early_ = true;
  } else if (phase_.is(WorkerPhase::running)) {
    become_quiet();
  } else if (phase_.is(WorkerPhase::quiet)) {
    become_stopping();
  }
}

// ---- the life of a job

void WorkerCore::on(worker_input::Taken& taken) {
  calls_.on_success(Call::fetch);
  capacity_.on_fetched(taken.batch);
  if (abilities_.calls_overlap) pace_.on_fetched(taken.batch, taken.asked_at);
  gathering_.on_fetched(taken.batch, taken.asked_at, step_.now());
  take_plan_.on_taken(taken.batch, step_.now());
  if (taken.paused_routes && shares_.follow_pauses(*taken.paused_routes))
    take_plan_.wake(step_.now());
  if (shares_.on_fetched(taken.batch, step_.now())) take_plan_.wake(step_.now());
  if (member_ != nullptr) member_->on_fetched(taken.batch, step_.now());
  attempts_.on_fetched(taken.batch.holds_slots);
  step_.expect(taken.batch.tasks.size());
  for (auto& task : taken.batch.tasks)
    admit(std::move(task), taken.asked_at, Call::fetch);
}

void WorkerCore::on(worker_input::TakeFailed& failed) {
  capacity_.on_fetch_failed();
  take_plan_.on_failed();
  if (member_ != nullptr) member_->on_fetched({}, step_.now());
  call_failed(Call::fetch, failed.error);
}

// What arrives after the stop was asked for is still run, for as long as the grace lasts: to give
// it back would cost a dispatch.
void WorkerCore::admit(Task&& task, Instant asked_at, Call call) {
  strays_.on_received(task.dispatch_id);
  if (attempts_.contains(task.dispatch_id)) return;
  const bool is_wanted = heartbeats_.vouch_for(calls_.caller(call)) &&
                         (phase_.is(WorkerPhase::running) || phase_.is(WorkerPhase::quiet));
  if (is_wanted && attempts_.suspects().turns_away(task.job))
    return judge_.decide_not_started(task.job, notice_about(task));
  const auto age = step_.now() - asked_at;
  // The timeout runs from the fetch, so a job that has lost all of it that way is fetched again.
  const bool is_late = call == Call::fetch && age > max_usual_fetch && age >= task.until_timeout;
  const bool may_start = is_wanted && !is_late && running() < abilities_.slots;
  if (const auto end = end_before_start(task, age, may_start))
    return judge_.decide(task.job, notice_about(task), *end);
  const bool is_paused = call == Call::fetch && shares_.is_paused(task.job);
  if (is_paused || (member_ != nullptr && !member_->admits(task.job.queue)))
    return judge_.decide_not_started(task.job, notice_about(task));
  take_plan_.on_opened(task.job.queue);
  shares_.on_opened(task.job);
  attempts_.open(std::move(task), asked_at, call == Call::start);
}

void WorkerCore::on(worker_input::Extended& extended) {
  if (!attempts_.contains(extended.dispatch_id)) return;
  if (extended.locked) heartbeats_.on_update_locked();
  attempts_.on_extended(extended);
}

void WorkerCore::on(worker_input::Ended& ended) {
  const auto closed =
      attempts_.close(ended.dispatch_id, std::holds_alternative<WorkerDeath>(ended.end));
  if (!closed) return;
  auto& attempt = closed.mapped();
  take_plan_.on_closed(attempt.job.queue);
  shares_.on_closed(attempt.job, attempt.stuck);
  if (shares_.has_left_jobs()) take_plan_.wake(step_.now());
  auto end = AttemptJudge::interpret(attempt, std::move(ended.end));
  if (is_snooze(end, job_code::no_handler))
    leave_to_other_workers(attempt.job, ended.dispatch_id, end);
  capacity_.on_ended(attempt.job, attempt.started_at, end, attempts_.begun());
  gathering_.on_ended(attempt.started_at, step_.now());
  const bool has_company = running() > 0 || capacity_.more_is_due() || tickets_.waiting() > 0;
  if (!judge_.on_ended(std::move(attempt), end, ended.cause, has_company))
    tickets_.release(ended.dispatch_id);
}

// The delay applies to the job's subscriber or name in this worker, and not to the job, which
// another worker can run at once.
void WorkerCore::leave_to_other_workers(const Job& job, DispatchId dispatch_id, AttemptEnd& end) {
  if (tickets_.holds(dispatch_id)) return;  // A broker would bring the job straight back.
  auto& delay = std::get<JobOutcome>(end).delay;
  const auto pause = std::clamp(delay.value_or(options_.poll), min_lack_pause, max_lack_pause);
  const auto until = step_.now() + pause;
  if (is_subscriber(job) ? shares_.on_refused(job, until) : missing_.on_refused(job, until))
    delay.reset();
}

void WorkerCore::on(worker_input::Recorded& recorded) {
  const auto& answers = recorded.answers;
  POSTRIDER_ASSERT(answers.size() == results_.recording().size());
  calls_.on_success(Call::record);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const auto& result = results_.recording()[i];
    // A ticket does not wait for a locked row, because a broker sends only a few at a time.
    if (answers[i] != RecordAnswer::cancel_requested) tickets_.release(result.update.dispatch_id);
    if (answers[i] == RecordAnswer::stale && !result.logged_stale)
      attempts_.on_stale_result(result.update.dispatch_id);
  }
  results_.on_answers(answers);
  // A result may let the next job of its serial key go, or make its own job due again.
  const auto is_locked = [](RecordAnswer answer) { return answer == RecordAnswer::locked; };
  if (!std::ranges::all_of(answers, is_locked)) take_plan_.wake(step_.now());
}

void WorkerCore::on(worker_input::RecordFailed& failed) {
  if (failed.error.disposition != Disposition::reject) {
    call_failed(Call::record, failed.error);
    return results_.on_failure();
  }
  calls_.on_success(Call::record);
  if (const auto refused = results_.on_refusal(failed.error)) {
    tickets_.release(*refused);
    strays_.on_refused(*refused);
  }
}

// ---- heartbeats and failures

void WorkerCore::on(worker_input::Beaten& beaten) {
  // The database is back, and results have only `dead_after` to reach it.
  if (heartbeats_.failing()) calls_.retry_by(Call::record, step_.now());
  heartbeats_.on_answer(beaten, phase_.shuts_down());
  capacity_.on_heartbeat();
  if (beaten.paused_routes && shares_.follow_pauses(*beaten.paused_routes))
    take_plan_.wake(step_.now());
  if (!beaten.answer.known) return attempts_.on_declared_dead();
  attempts_.on_heartbeat(beaten.answer);
  release_strays(beaten.answer);
}

void WorkerCore::release_strays(const HeartbeatAnswer& answer) {
  for (const auto& stray : answer.described)
    if (strays_.take(stray.dispatch_id)) judge_.decide_stray(stray);
  std::set<DispatchId> unheld;
  for (const auto& dispatch : answer.unlisted)
    if (!attempts_.contains(dispatch)) unheld.insert(dispatch);
  judge_.erase_held(unheld);
  results_.erase_held(unheld);
  strays_.on_heartbeat(unheld);
}

void WorkerCore::on(worker_input::BeatFailed& failed) {
  heartbeats_.on_failure(failed.error);
  if (ends_the_worker(failed.error)) give_up(failed.error);
}

void WorkerCore::call_failed(Call call, const Error& error) {
  calls_.on_failure(call, error, phase_.record_until());
  if (ends_the_worker(error)) give_up(error);
}

// An operator has to act, so the worker ends as if it had been asked to.
void WorkerCore::give_up(const Error& error) {
  if (!error_) error_ = error;
  if (phase_.is(WorkerPhase::running)) become_quiet();
}

}  // namespace postrider::core
