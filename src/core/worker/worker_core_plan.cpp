// What to do next: everything here looks at the parts and asks for actions.
#include <algorithm>
#include <utility>

#include "core/worker/worker_core.hpp"
#include "values/handler_faults.hpp"

namespace postrider::core {

void WorkerCore::plan() {
  const auto now = step_.now();
  // First comes what may decide a result or change the free slots.
  strays_.on_calls(!calls_.is_open(Call::fetch) && !calls_.failing(Call::fetch),
                   tickets_are_settled());
  watch_attempts();
  watch_locks();
  watch_handler();
  advance_suspect();
  advance_shutdown();
  attempts_.recall_waiting(phase_.shuts_down());
  capacity_.advance();
  if (member_ != nullptr) member_->advance(now, calls_.is_busy(Call::fetch));
  plan_fetch();

  // Then come the calls. Those that compete for slots or for the connection take turns.
  if (connect_at() <= now) broker_.open(abilities_.slots);
  if (calls_.start_precedes_fetch()) ask_starts();
  if (calls_.fetch_precedes_record()) ask_fetch();
  ask_record();
  ask_fetch();
  ask_starts();
  ask_heartbeat();
  broker_.acknowledge(tickets_.take_acknowledgements());

  // The connection is closed early, so that the broker gives out again what was not started.
  if (phase_.shuts_down() && tickets_.held() == 0 && tickets_are_settled()) broker_.close();
  if (heartbeats_.has_signed_off() && is_finished()) {
    phase_.enter(WorkerPhase::done, now);
    attempts_.abandon_all();
    step_.ask(worker_action::Done{results_.report(), error_});
  }
  if (member_ != nullptr) inform_group();
}

std::optional<Instant> WorkerCore::wake_at() const {
  if (phase_.is(WorkerPhase::idle) || done()) return std::nullopt;
  const auto now = step_.now();
  auto wake =
      std::min({attempts_.wake_at(), judge_.wake_at(), capacity_.wake_at(),
                heartbeats_.wake_at(running() > 0), suspect_start_at(), record_at(), connect_at()});
  const auto consider = [&](std::optional<Instant> at) {
    wake = std::min(wake, at.value_or(wake));
  };
  consider(judge_.circuit().paused_until(now));
  consider(results_.locked().next_at());
  if (const auto ready = fetch_at(); ready != Instant::max()) {
    const auto poll_at = std::max(ready, take_plan_.next_at());
    if (poll_at < heartbeats_.fetch_until()) consider(poll_at);
  }
  if (startable() > 0) consider(calls_.ready_at(Call::start));
  if (!phase_.shuts_down()) consider(tickets_.next_retry());
  const bool is_past = phase_.lingers() ? now >= phase_.deadline() : phase_.abandons_attempts(now);
  if (running() > 0 && !is_past) consider(phase_.deadline());
  if (member_ != nullptr) consider(member_->reserved_until());
  if (member_ != nullptr && member_->is_blocked()) consider(take_plan_.next_due_after(now));
  return wake != Instant::max() ? std::optional(wake) : std::nullopt;
}

void WorkerCore::watch_attempts() {
  if (attempts_.fire_timers(take_plan_)) heartbeats_.hurry();
  for (const auto& job : attempts_.take_newly_stuck())
    if (shares_.on_stuck(job)) attempts_.on_share_stuck();
  judge_.decide_signalled();
  if (heartbeats_.take_cut_off() && attempts_.cut_off()) capacity_.on_cut_off(attempts_.begun());
  // Otherwise the slow jobs of a mixed queue would fill the slots that its quick jobs have added.
  if (capacity_.is_raised() && attempts_.any_runs_longer_than(AdaptiveConcurrency::quick_job))
    capacity_.on_slow_attempt();
}

void WorkerCore::watch_locks() {
  results_.retry_locked();
  if (!phase_.shuts_down()) tickets_.retry_locked(step_.now());
  heartbeats_.watch_locks(results_.locked().has_lasting_lock());
}

void WorkerCore::watch_handler() {
  attempts_.log_freeze();
  if (phase_.shuts_down() && !phase_.lingers()) return;
  const auto& handler = attempts_.handler();
  auto error = handler.reason_to_restart(running(), step_.now());
  // Stores that have left may hold the slots.
  if (!error && handler.restarts() && member_ != nullptr && member_->group().is_stuck())
    error = stuck_handlers_error();
  if (error) {
    if (member_ != nullptr) member_->group().on_stop();
    error_.reset();  // The fault of one store must not hide the need for a restart.
    return give_up(*error);
  }
  if (phase_.shuts_down()) return;
  const auto state = handler.is_blocked(step_.now()) ? WorkerState::quiet : WorkerState::running;
  if (state != info().state) heartbeats_.announce(state);
}

// ---- the suspect that waits to be alone

void WorkerCore::advance_suspect() {
  const auto* const suspect = attempts_.suspects().waiting();
  if (suspect == nullptr) return;
  // It would wait for its own database, and meanwhile keep the other stores from working.
  const bool blocks_group = member_ != nullptr && calls_.store_fails();
  if (blocks_group || phase_.shuts_down() || !attempts_.suspect_may_wait()) {
    worker_input::Ended given_back{suspect->dispatch_id, Interrupted{.may_have_begun = false}};
    on(given_back);
  } else if (suspect_start_at() <= step_.now()) {
    attempts_.start_suspect();
  }
}

// A result that is not recorded yet would look like a second job in the process after a crash.
Instant WorkerCore::suspect_start_at() const {
  if (attempts_.suspects().waiting() == nullptr) return Instant::max();
  if (capacity_.reserved() + tickets_.asked() + unrecorded() > 0) return Instant::max();
  return attempts_.suspect_alone_at();
}

// ---- the shutdown

void WorkerCore::become_quiet() {
  phase_.enter(WorkerPhase::quiet, step_.now());
  heartbeats_.announce(WorkerState::quiet);
  step_.log(NoticeKind::worker_quiet, std::to_string(running()) + " running jobs");
  tickets_.give_back_waiting();
  broker_.cancel();
}

void WorkerCore::become_stopping() {
  phase_.enter(WorkerPhase::stopping, step_.now());
  heartbeats_.announce(WorkerState::stopping);
  calls_.retry_by(Call::record, phase_.record_until());
  if (running() == 0) return;
  step_.log(NoticeKind::worker_stopping, std::to_string(running()) + " running jobs");
  attempts_.stop_all(options_.hard_grace);
}

void WorkerCore::advance_shutdown() {
  const auto now = step_.now();
  if (phase_.is(WorkerPhase::quiet)) phase_.set_lingering(must_linger(), now);
  if (!phase_.shuts_down() || running() == 0) return;
  if (phase_.lingers()) {
    if (now >= phase_.deadline()) attempts_.ask_all_to_stop();
    return;
  }
  const bool hopeless = attempts_.handler().is_hopeless(running(), now);
  if (phase_.is(WorkerPhase::quiet) && (hopeless || now >= phase_.deadline())) become_stopping();
  if (phase_.is(WorkerPhase::stopping) && (hopeless || now >= phase_.deadline())) {
    phase_.enter(WorkerPhase::killing, now);
    attempts_.kill_all();
  }
  if (phase_.abandons_attempts(now)) attempts_.release_all();
}

// Killing an attempt would end the jobs of other stores too, and releasing it would let it run
// twice at once. So a store that stops alone keeps its attempts as a running worker would.
bool WorkerCore::must_linger() const {
  if (member_ == nullptr || member_->group().is_stopping()) return false;
  if (abilities_.can_kill && !abilities_.shares_process) return false;
  return running() > attempts_.handler().stuck() ||
         (heartbeats_.vouch_for(info().id) && !attempts_.current().empty());
}

bool WorkerCore::is_finished() const {
  return phase_.shuts_down() && (running() == 0 || phase_.abandons_attempts(step_.now())) &&
         !calls_.is_open(Call::fetch) && !calls_.is_open(Call::record) &&
         unrecorded() + results_.locked().waiting() == 0 && tickets_are_settled();
}

// ---- calls of the store

void WorkerCore::ask_record() {
  if (step_.now() < record_at()) return;
  calls_.open(Call::record, info().id);
  if (member_ != nullptr && !abilities_.calls_overlap) member_->on_other_call(step_.now());
  results_.record();
}

Instant WorkerCore::record_at() const {
  if (!results_.has_waiting() || calls_.is_busy(Call::record)) return Instant::max();
  return std::max({calls_.ready_at(Call::record, running() > 0),
                   results_.collects_until(capacity_.result_batch()), gathers_until()});
}

void WorkerCore::plan_fetch() {
  const auto free = own_free_slots();
  shares_.plan(member_ != nullptr ? std::min(free, member_->room()) : free, step_.now());
  take_plan_.set_rooms([this](std::string_view queue) {
    return std::min(attempts_.room(queue), shares_.room(queue));
  });
}

void WorkerCore::ask_fetch() {
  if (step_.now() < fetch_at()) return;
  TakeRequest request;
  request.limit = std::min(slots_for_fetch(), shares_.limit());
  request.queues = take_plan_.ask(request.limit, step_.now());
  if (request.queues.empty()) return;
  calls_.open(Call::fetch, info().id);
  capacity_.on_fetch(request.limit);
  shares_.on_fetch(request);
  missing_.on_fetch(request, step_.now());
  request.worker = info().id;
  request.ageing = options_.ageing;
  request.max_delay = options_.poll;
  request.max_bytes = free_bytes();
  if (member_ != nullptr) member_->on_fetch(request, step_.now());
  step_.ask(worker_action::Take{std::move(request), shares_.knows_subscribers()});
}

// When a queue that is due could be fetched from.
Instant WorkerCore::fetch_at() const {
  if (calls_.is_busy(Call::fetch) || !may_fetch() || free_slots() == 0) return Instant::max();
  return std::max({calls_.ready_at(Call::fetch, running() > 0), shares_.ready_at(),
                   pace_.ready_at(), gathers_until()});
}

// The other stores of a group would take the slots meanwhile.
Instant WorkerCore::gathers_until() const {
  if (member_ != nullptr || phase_.shuts_down()) return Instant::min();
  return gathering_.ready_at(capacity_.free(running(), 0));
}

bool WorkerCore::may_fetch() const {
  if (phase_.shuts_down() || step_.now() >= heartbeats_.fetch_until()) return false;
  // A fetch would pass over a job that is returning to its place.
  if ((abilities_.reports_starts || member_ != nullptr) && results_.returns_a_job()) return false;
  // More jobs would only add to the results that cannot be recorded.
  return !(calls_.failing(Call::record) && unrecorded() > 0) && !results_.locked().is_full();
}

std::size_t WorkerCore::free_slots() const {
  return member_ != nullptr ? std::min(own_free_slots(), member_->allowance()) : own_free_slots();
}

std::size_t WorkerCore::own_free_slots() const {
  if (free_bytes() == 0 || !attempts_.handler().responsive()) return 0;
  const auto fetching = capacity_.reserved() + tickets_.asked();
  auto free = capacity_.free(running() + tickets_.asked(), unrecorded());
  free = attempts_.suspects().allowance(free, fetching, step_.now());
  return judge_.circuit().allowance(free, fetching, step_.now());
}

// The large jobs of other stores leave room for one job of this store.
std::size_t WorkerCore::free_bytes() const {
  const auto used = member_ != nullptr ? member_->group().bytes() : attempts_.bytes();
  if (used < options_.batch_bytes) return options_.batch_bytes - used;
  return running() == 0 ? 1 : 0;
}

void WorkerCore::ask_heartbeat() {
  if (!heartbeats_.prepare(is_finished())) return;
  HeartbeatRequest request;
  request.worker = heartbeats_.send(attempts_.handler().stuck());
  request.running = attempts_.current();
  request.describe = strays_.strays();
  step_.ask(
      worker_action::Beat{std::move(request), attempts_.holds(), shares_.knows_subscribers()});
}

void WorkerCore::inform_group() {
  const auto now = step_.now();
  GroupMember::Wishes wishes;
  wishes.can_fetch = may_fetch() && own_free_slots() > 0 && now >= calls_.ready_at(Call::fetch);
  wishes.is_busy = calls_.is_busy(Call::fetch);
  wishes.is_any_due = take_plan_.next_at() <= now;
  wishes.is_due = [this, now](const std::string& queue) { return take_plan_.is_due(queue, now); };
  wishes.has_waiting_suspect = attempts_.suspects().waiting() != nullptr;
  wishes.isolates = !done() && attempts_.suspects().allowance(1, 0, now) == 0;
  member_->publish(wishes);
}

}  // namespace postrider::core
