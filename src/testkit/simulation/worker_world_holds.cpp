// The held world: the worker world with held fetches. A hold is lost with its worker, with the
// database, with a failed call, or when its worker is frozen for too long.
#include <algorithm>

#include "core/job_verdict.hpp"
#include "testkit/simulation/worker_world.hpp"

namespace postrider::simulation {

void play_held_world(Run& run) {
  WorkerWorld(run, WorkerWorld::Fetches::held).play();
}

void WorkerWorld::draw_holds() {
  options_.held_fetch = {"work"};
  abilities_.holds_fetches = true;
  abilities_.run_before_hold = choices_.one_of({0U, 1U, 2U});
  if (!choices_.chance(25)) serial_percent_ = broker_percent_ = 0;
  history_.note("fetches are held after {} quick successes", abilities_.run_before_hold);
}

// The database does not notice that a host has vanished.
void WorkerWorld::abandon_holds(const WorkerProcess& worker) {
  for (const auto& hold : worker.holds) {
    if (hold.id != 0 && !choices_.chance(30)) held_rows_.roll_back(hold.id);
  }
}

// Returns the transaction of a call, or 0 if it is not about a hold.
HeldRows::Id WorkerWorld::follow_holds(WorkerProcess& worker, const core::WorkerAction& call) {
  namespace action = core::worker_action;
  if (const auto* hold = std::get_if<action::Hold>(&call)) {
    auto& known = worker.holds.at(hold->connection);
    if (!known.dispatches.empty()) history_.violate("G13", "{} fetches into a hold", worker.name);
    worker.fetching = hold->connection;
    return known.id = ++tags_;
  }
  if (const auto* commit = std::get_if<action::CommitHold>(&call)) {
    auto& known = worker.holds.at(commit->connection);
    known.due_at.reset();
    return known.id;
  }
  if (const auto* ends = std::get_if<action::Record>(&call)) {
    for (const auto& update : ends->request.updates) {
      if (worker.is_held(update.dispatch_id))
        history_.violate("G13", "{} wastes a result that comes before its dispatch", worker.name);
    }
  }
  const auto* beat = std::get_if<action::Beat>(&call);
  const auto is_held = [&](const DispatchId& dispatch) { return worker.is_held(dispatch); };
  if (beat != nullptr && std::ranges::any_of(beat->request.running, is_held))
    history_.violate("G13", "{} will take a held job for lost", worker.name);
  return 0;
}

void WorkerWorld::follow_holds(WorkerProcess& worker, core::WorkerInput& input) {
  if (auto* committed = std::get_if<core::worker_input::HoldCommitted>(&input)) {
    worker.holds.at(committed->connection) = {};
    if (run_.planted("hold_commit_assumed")) committed->error.reset();
  }
  const auto* held = std::get_if<core::worker_input::Held>(&input);
  if (held == nullptr || !held->batch) return;
  auto& known = worker.holds.at(worker.fetching);
  for (const auto& task : held->batch->tasks) {
    known.dispatches.push_back(task.dispatch_id);
    known.due_at = run_.now() + core::HeldFetches::max_hold;
  }
}

void WorkerWorld::check_holds(const WorkerProcess& worker) {
  for (const auto& hold : worker.holds) {
    if (worker.core->done() && !hold.dispatches.empty())
      history_.violate("G27", "{} ends during a hold", worker.name);
    if (!hold.due_at) continue;
    if (*hold.due_at <= run_.now() || worker.core->wake_at().value_or(Instant::max()) > hold.due_at)
      history_.violate("G14", "{} holds its jobs for too long", worker.name);
  }
}

core::WorkerInput WorkerWorld::execute_hold(const core::worker_action::Hold& hold,
                                            const WorkerCall& call) {
  auto request = hold.request;
  request.now = database_time();
  auto batch = held_rows_.hold(call.hold, request, hold.timeout);
  if (!batch) {
    history_.reach(Situation::hold_declined);
  } else {
    for (const auto& task : batch->tasks)
      history_.note("  job {} is held", task.job.event_seq.value());
  }
  return core::worker_input::Held{std::move(batch), call.asked_at};
}

// The checker sees the dispatch and then the result, with nothing in between.
core::WorkerInput WorkerWorld::execute_commit(const core::worker_action::CommitHold& commit,
                                              const WorkerCall& call) {
  const auto tasks = held_rows_.commit(call.hold);
  if (!tasks) {
    history_.note("  a hold is lost");
    history_.reach(Situation::hold_lost);
    return core::worker_input::HoldCommitted{commit.connection, no_answer()};
  }
  checker_.on_commit(database_time());
  auto successes = commit.successes;
  if (run_.planted("held_jobs_completed")) {
    for (const auto& task : *tasks)
      successes.updates.push_back(core::judge_job(task.job, task.dispatch_id, JobOutcome::done()));
  }
  if (!successes.updates.empty()) history_.reach(Situation::held_job_completed);
  if (successes.updates.size() < tasks->size()) history_.reach(Situation::held_job_dispatched);
  (void)record(std::move(successes));
  return core::worker_input::HoldCommitted{commit.connection, std::nullopt};
}

}  // namespace postrider::simulation
