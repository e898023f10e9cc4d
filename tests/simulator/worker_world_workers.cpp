// What the engine, the runner, the store and the broker are to a simulated worker.
#include <algorithm>
#include <csignal>

#include "simulator/worker_world.hpp"

namespace postrider::simulation {
namespace {

namespace worker_action = core::worker_action;
namespace worker_input = core::worker_input;

constexpr std::string_view unreachable_handler = "unavailable";

EndCause simulated_cause(const AttemptEnd& end) {
  const auto* const outcome = std::get_if<JobOutcome>(&end);
  if (outcome != nullptr && outcome->code == unreachable_handler) {
    return EndCause::handler_unavailable;
  }
  const auto* const death = std::get_if<WorkerDeath>(&end);
  return death != nullptr && death->signal == SIGTERM ? EndCause::stop_signal : EndCause::job;
}

JobOutcome snooze_for(std::string_view code) {
  auto outcome = JobOutcome::snooze(milliseconds(1));
  outcome.code = code;
  return outcome;
}

core::WorkerInput failure_of(const core::WorkerAction& call) {
  if (std::holds_alternative<worker_action::Take>(call))
    return worker_input::TakeFailed{no_answer()};
  if (std::holds_alternative<worker_action::Record>(call))
    return worker_input::RecordFailed{no_answer()};
  if (std::holds_alternative<worker_action::Beat>(call))
    return worker_input::BeatFailed{no_answer()};
  return worker_input::TicketsStarted{{}, no_answer()};
}

}  // namespace

// ---- the process

void WorkerWorld::start(WorkerProcess& worker) {
  late_calls_.insert(late_calls_.end(), worker.calls.begin(), worker.calls.end());
  disconnect(worker);
  restart_keeper_of(worker);
  worker = {};
  worker.name = "worker-" + std::to_string(++starts_);
  WorkerInfo identity;
  identity.id = WorkerId(ids_.next());
  worker.core = std::make_unique<core::WorkerCore>(std::move(identity), options_, abilities_, ids_,
                                                   run_.random);
  step(worker, worker_input::Begin{broker_percent_ > 0});
}

void WorkerWorld::stop(WorkerProcess& worker) {
  history_.note("{} is asked to stop", worker.name);
  worker.stopping = true;
  step(worker, worker_input::Stop{});
}

void WorkerWorld::take_turn(WorkerProcess& worker) {
  const bool delayed = choices_.chance(10);  // a timer fires while calls are under way
  if (!delayed && !worker.answers.empty()) {
    step(worker, choices_.take_from(worker.answers));
  } else if (!delayed && !worker.calls.empty()) {
    serve(worker, choices_.take_from(worker.calls));
  } else if (gets_ticket(worker)) {
    offer_ticket(worker);
  } else {
    step(worker, worker_input::Tick{});
  }
}

void WorkerWorld::step(WorkerProcess& worker, core::WorkerInput input) {
  distort(input);
  const bool is_tick = std::holds_alternative<worker_input::Tick>(input);
  auto actions = worker.core->step(std::move(input), run_.now());
  if (is_tick && actions.empty()) check_sleeps(worker.name, worker.core->wake_at());
  for (auto& asked : actions)
    perform(worker, std::move(asked));
  check_isolation(worker);
  if (!worker.core->done()) return report_starts(worker);
  history_.note("{} ends", worker.name);
  start(worker);
}

void WorkerWorld::perform(WorkerProcess& worker, core::WorkerAction asked) {
  if (auto* begin = std::get_if<worker_action::Start>(&asked)) {
    start_attempt(worker, std::move(begin->task));
  } else if (const auto* request = std::get_if<worker_action::RequestStop>(&asked)) {
    for (auto& attempt : worker.attempts)
      attempt.stop_asked |= attempt.task.dispatch_id == request->dispatch_id;
  } else if (const auto* recall = std::get_if<worker_action::Recall>(&asked)) {
    for (auto& attempt : worker.attempts)
      attempt.recalled |= attempt.task.dispatch_id == recall->dispatch_id;
  } else if (const auto* notify = std::get_if<worker_action::Notify>(&asked)) {
    see_notice(notify->notice);
  } else if (const auto* killing = std::get_if<worker_action::Kill>(&asked)) {
    history_.reach(Situation::attempt_killed);
    for (auto& attempt : worker.attempts)
      attempt.killed |= attempt.task.dispatch_id == killing->dispatch_id;
  } else if (const auto* acknowledge = std::get_if<worker_action::Acknowledge>(&asked)) {
    std::erase_if(worker.unacknowledged, [&](const Ticket& ticket) {
      return std::ranges::count(acknowledge->tags, ticket.tag) > 0;
    });
  } else if (std::holds_alternative<worker_action::CancelSource>(asked)) {
    worker.prefetch = 0;
  } else if (std::holds_alternative<worker_action::CloseSource>(asked)) {
    disconnect(worker);
  } else if (std::holds_alternative<worker_action::Take>(asked) && worker.stopping) {
    history_.violate("G27", "{} takes jobs while it stops", worker.name);
  } else if (!std::holds_alternative<worker_action::Done>(asked)) {
    if (const auto* ends = std::get_if<worker_action::Record>(&asked))
      check_timeouts(worker, ends->request);
    worker.calls.push_back({std::move(asked), run_.now()});
  }
}

void WorkerWorld::see_notice(const Notice& notice) {
  if (notice.kind == NoticeKind::worker_slowed) history_.reach(Situation::worker_slowed);
  if (notice.kind == NoticeKind::job_isolated) history_.reach(Situation::suspect_isolated);
}

// A worker times out only what has begun.
void WorkerWorld::check_timeouts(const WorkerProcess& worker, const RecordRequest& request) {
  for (const auto& update : request.updates) {
    if (update.result != job_code::timed_out || !abilities_.reports_starts) continue;
    for (const auto& attempt : worker.attempts) {
      if (attempt.task.dispatch_id != update.dispatch_id) continue;
      if (!attempt.begun_at)
        history_.violate("G10", "job {} times out while it waits",
                         attempt.task.job.event_seq.value());
    }
  }
}

void WorkerWorld::distort(core::WorkerInput& input) const {
  auto* const beaten = std::get_if<worker_input::Beaten>(&input);
  if (beaten != nullptr && run_.planted("isolation_unnoticed")) beaten->asked_at += time_to_recover;
  auto* const ended = std::get_if<worker_input::Ended>(&input);
  if (ended != nullptr && ended->cause == EndCause::handler_unavailable &&
      run_.planted("handler_outage_charged")) {
    ended->cause = EndCause::job;
  }
  auto* const death = ended != nullptr ? std::get_if<WorkerDeath>(&ended->end) : nullptr;
  if (death == nullptr) return;
  if (run_.planted("own_kill_is_death") && death->signal == SIGKILL) death->signal = SIGSEGV;
  if (run_.planted("exit_zero_completes") && death->exit_code == 0) ended->end = JobOutcome::done();
}

void WorkerWorld::check_isolation(const WorkerProcess& worker) {
  if (run_.now() < worker.heard_at + options_.dead_after) return;
  if (std::ranges::all_of(worker.attempts, &Attempt::stop_asked)) return;
  history_.violate("G14", "{} lets a job run although others take it for dead", worker.name);
}

// ---- the runner

void WorkerWorld::start_attempt(WorkerProcess& worker, Task task) {
  history_.note("{} starts job {}", worker.name, task.job.event_seq.value());
  checker_.on_started(task);
  for (std::size_t other = 0; other < workers_; ++other) {
    for (const auto& attempt : std::get<WorkerProcess>(actors_[other]).attempts) {
      if (attempt.task.job.event_seq == task.job.event_seq)
        history_.reach(Situation::attempts_overlap);
    }
  }
  if (abilities_.shares_process && core::suspicion_of(task.job) == core::JobSuspicion::strong &&
      !std::ranges::all_of(worker.attempts, &Attempt::stop_asked)) {
    history_.violate("G14", "job {} is a suspect, and does not run alone",
                     task.job.event_seq.value());
  }
  worker.attempts.push_back({std::move(task), choices_.chance(handler_fault_percent_ / 5)});
  worker.attempts.back().handed_at = run_.now();
  if (worker.attempts.size() > abilities_.slots) {
    history_.violate("G25", "{} runs more jobs than it has slots", worker.name);
  }
}

// The handler begins attempts in order, as its transactions allow. A report follows within the same
// moment, and the step that it causes reports the next one.
void WorkerWorld::report_starts(WorkerProcess& worker) {
  std::size_t begun = 0;
  for (auto& attempt : worker.attempts) {
    const bool may_begin =
        !attempt.begun_at && begun < transactions_ &&
        (!abilities_.reports_starts || !(attempt.recalled || attempt.stop_asked));
    if (may_begin) {
      attempt.begun_at = run_.now();
      checker_.on_begun(attempt.task);
    }
    begun += attempt.begun_at ? 1U : 0U;
    const bool is_news = !std::exchange(attempt.reported, true) || may_begin;
    if (!is_news || !abilities_.reports_starts) continue;
    const bool started = may_begin || run_.planted("waiting_unreported");
    return step(worker, worker_input::Started{attempt.task.dispatch_id, started});
  }
}

void WorkerWorld::end_attempt(WorkerProcess& worker, std::size_t index) {
  const auto attempt = std::move(worker.attempts[index]);
  worker.attempts.erase(worker.attempts.begin() + static_cast<std::ptrdiff_t>(index));
  auto end = draw_end(attempt);
  if (attempt.begun_at && attempt.begun_at > attempt.handed_at && !attempt.stop_asked &&
      run_.now() > attempt.handed_at + route_.timeout) {
    history_.reach(Situation::late_start_outlives_deadline);
  }
  if (!attempt.killed) checker_.on_ended(attempt.task.dispatch_id, end);
  const auto* const reported = std::get_if<JobOutcome>(&end);
  if (reported != nullptr &&
      (reported->kind == JobOutcome::Kind::snooze || reported->code == unreachable_handler))
    checker_.on_postponed(attempt.task);
  const std::string_view unreported = attempt.killed ? "killed" : "died";
  history_.note("job {} ends on {}: {}", attempt.task.job.event_seq.value(), worker.name,
                reported != nullptr ? to_string(reported->kind) : unreported);
  const auto cause = simulated_cause(end);
  const bool crashed = reported == nullptr && !attempt.killed && abilities_.shares_process;
  const auto others = crashed ? std::exchange(worker.attempts, {}) : decltype(worker.attempts)();
  const auto name = worker.name;
  for (const auto& other : others) {
    checker_.on_ended(other.task.dispatch_id, end);
    if (attempt.stop_asked || other.stop_asked) continue;
    checker_.on_shared_crash(attempt.task.dispatch_id);
    checker_.on_shared_crash(other.task.dispatch_id);
  }
  step(worker, worker_input::Ended{attempt.task.dispatch_id, end, cause});
  for (const auto& other : others) {
    if (worker.name == name) step(worker, worker_input::Ended{other.task.dispatch_id, end, cause});
  }
}

AttemptEnd WorkerWorld::draw_end(const Attempt& attempt) {
  if (attempt.killed) return WorkerDeath{SIGKILL, std::nullopt};
  if (!attempt.begun_at && attempt.recalled) {
    history_.reach(Situation::job_recalled);
    return snooze_for(job_code::not_started);
  }
  if (!attempt.begun_at && attempt.stop_asked) return JobOutcome::cancelled();
  if (attempt.stop_asked && choices_.chance(50)) return JobOutcome::cancelled();
  if (!choices_.chance(handler_fault_percent_)) return JobOutcome::done();
  const auto retry = JobOutcome::retry(job_code::handler_error);
  return choices_.one_of<AttemptEnd>(
      {retry, JobOutcome::cancelled(), JobOutcome::fail(job_code::handler_error),
       JobOutcome::snooze(milliseconds(100)), WorkerDeath{SIGSEGV, std::nullopt}, WorkerDeath{0, 0},
       WorkerDeath{SIGTERM, std::nullopt}, JobOutcome::retry(unreachable_handler),
       snooze_for(job_code::database_failed), snooze_for(job_code::database_failed)});
}

// ---- the database

void WorkerWorld::serve(WorkerProcess& worker, const WorkerCall& call) {
  const bool fails = choices_.chance(call_fault_percent_);
  if (const auto* open = std::get_if<worker_action::OpenSource>(&call.action)) {
    if (fails) return step(worker, worker_input::SourceFailed{no_answer()});
    worker.connection = ++tags_;
    worker.prefetch = open->prefetch;
    return step(worker, worker_input::SourceOpened{});
  }
  if (database_is_down()) return worker.answers.push_back(failure_of(call.action));
  if (fails) {
    history_.note("{} gets no answer from the database", worker.name);
    choices_.chance(50) ? (void)execute(call) : late_calls_.push_back(call);
    return worker.answers.push_back(failure_of(call.action));
  }
  worker.answers.push_back(execute(call));
  if (const auto* beaten = std::get_if<worker_input::Beaten>(&worker.answers.back())) {
    worker.heard_at = run_.now();
    if (!beaten->answer.known) history_.reach(Situation::living_worker_declared_dead);
  }
}

core::WorkerInput WorkerWorld::execute(const WorkerCall& call) {
  if (const auto* take = std::get_if<worker_action::Take>(&call.action)) {
    auto batch = ask(&JobStore::take, take->request);
    for (auto& task : batch.tasks)
      on_fetched(task);
    return worker_input::Taken{std::move(batch), call.asked_at};
  }
  if (const auto* ends = std::get_if<worker_action::Record>(&call.action))
    return worker_input::Recorded{record(ends->request)};
  if (const auto* beat = std::get_if<worker_action::Beat>(&call.action)) {
    for (const auto& hold : beat->holds)
      (void)ask(&JobStore::touch, hold);
    return worker_input::Beaten{ask(&JobStore::heartbeat, beat->request), call.asked_at};
  }
  worker_input::TicketsStarted started;
  if (const auto* tickets = std::get_if<worker_action::StartTickets>(&call.action)) {
    for (const auto& request : tickets->requests)
      started.answers.push_back({start_ticket(request), call.asked_at});
  }
  for (auto& answer : started.answers)
    if (answer.start.task) on_fetched(*answer.start.task);
  return started;
}

void WorkerWorld::on_fetched(Task& task) {
  checker_.on_fetched(task, database_time());
  if (run_.planted("expiry_ignored")) task.expired = false;
  if (run_.planted("retry_changes_id")) task.job.first_id.reset();
}

StartAnswer WorkerWorld::start_ticket(const StartRequest& request) {
  if (run_.planted("ticket_run_twice")) {
    auto job = *tables().find_job(request.delivery_id);
    if (job.worker) job.worker = request.worker;
    tables().write_job_quietly(*tables().find_delivery(request.delivery_id), std::move(job));
    auto repeated = request;
    repeated.again = true;
    return ask(&JobStore::start, std::move(repeated));
  }
  auto answer = ask(&JobStore::start, request);
  if (answer.kind == StartAnswer::Kind::taken) history_.reach(Situation::ticket_repeated);
  return answer;
}

// ---- the broker

bool WorkerWorld::gets_ticket(const WorkerProcess& worker) const {
  return !queue_.empty() && worker.unacknowledged.size() < worker.prefetch;
}

void WorkerWorld::offer_ticket(WorkerProcess& worker) {
  auto ticket = std::move(queue_.front());
  queue_.pop_front();
  ticket.tag = {worker.connection, ++tags_};
  worker.unacknowledged.push_back(ticket);
  history_.note("{} is offered a ticket of job {}", worker.name,
                tables().find_delivery(ticket.delivery_id)->event_seq.value());
  step(worker, worker_input::Offered{{{std::move(ticket)}, {}}});
}

void WorkerWorld::disconnect(WorkerProcess& worker) {
  worker.connection = worker.prefetch = 0;
  for (auto& ticket : std::exchange(worker.unacknowledged, {})) {
    ticket.redelivered = true;
    queue_.push_front(std::move(ticket));
  }
}

}  // namespace postrider::simulation
