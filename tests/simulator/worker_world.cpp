// The setup of a run, the moves of its hostile phase, and its healed phase.
#include "simulator/worker_world.hpp"

#include <algorithm>
#include <array>

#include "stores/memory/operator_actions.hpp"

namespace postrider::simulation {

using namespace std::chrono_literals;

void play_worker_world(Run& run) {
  WorkerWorld(run).play();
}

WorkerWorld::WorkerWorld(Run& run)
    : run_(run),
      database_(testing::make_memory_database(1, run.clock, run.random)),
      store_(testing::make_memory_job_store(database_)),
      checker_(tables(), run.history) {
  draw_options();
  draw_route();
  actors_.resize(workers_);
  draw_keepers();
  draw_handler();
}

void WorkerWorld::draw_handler() {
  transactions_ = abilities_.slots;
  abilities_.reports_starts = abilities_.shares_process && choices_.chance(70);
  if (!abilities_.reports_starts) return;
  abilities_.slots = choices_.one_of({4U, 8U});
  transactions_ = choices_.one_of({1U, 2U});
  history_.note("handlers have {} transactions for {} slots", transactions_, abilities_.slots);
}

void WorkerWorld::draw_keepers() {
  const auto [relays, workers_reap] =
      choices_.one_of<std::pair<int, bool>>({{1, false}, {2, false}, {0, true}, {1, true}});
  workers_reap_ = workers_reap;
  history_.note("{} relays; workers {}recover jobs", relays, workers_reap_ ? "" : "do not ");
  for (std::size_t host = 0; workers_reap_ && host < workers_; ++host)
    std::get<KeeperProcess>(actors_.emplace_back(std::in_place_type<KeeperProcess>)).host = host;
  for (int relay = 0; relay < relays; ++relay)
    actors_.emplace_back(std::in_place_type<KeeperProcess>);
  keepers_loop_ |= workers_reap_;
  if (relays == 0) broker_percent_ = 0;  // Only a relay hands jobs to a broker.
}

void WorkerWorld::draw_options() {
  workers_ = choices_.one_of({1U, 2U, 3U});
  keepers_loop_ = !choices_.chance(30);
  options_.queues = {{"work"}};
  options_.heartbeat = options_.poll = options_.kill_grace = options_.hard_grace = 500ms;
  options_.record_interval = 20ms;
  options_.dead_after = 3s;
  options_.grace = 1s;
  abilities_.slots = choices_.one_of({1U, 2U, 4U});
  abilities_.can_kill = !choices_.chance(30);
  abilities_.calls_overlap = choices_.chance(50);
  // As with --stdio, where only a handler in the parent cannot be killed.
  abilities_.shares_process = abilities_.slots > 1 && abilities_.calls_overlap;
  abilities_.restarts_when_stuck = abilities_.shares_process && !abilities_.can_kill;
  call_fault_percent_ = choices_.one_of({0U, 5U, 25U});
  handler_fault_percent_ = choices_.one_of({0U, 30U, 70U});
}

void WorkerWorld::draw_route() {
  JobPolicy policy;
  policy.job = policy.queue = "work";
  policy.on_worker_death = choices_.one_of({OnWorkerDeath::fail, OnWorkerDeath::retry});
  policy.max_deaths = 1;
  if (choices_.chance(15)) policy.hooks.completed_event = policy.hooks.failed_event = "ended";
  route_ = job_route("jobs", {"*"}, policy, Order::none);
  route_.timeout = choices_.one_of({5s, 1s});
  route_.retry_delays.assign(choices_.one_of({3U, 1U, 0U}), 200ms);
  route_.window = choices_.one_of({4U, 1U});
  broker_percent_ = choices_.one_of({0U, 50U, 100U});
  serial_percent_ = choices_.one_of({0U, 50U});
  history_.note("jobs: timeout {}ms, retries {}, on_worker_death {}; slots {}",
                route_.timeout.count(), route_.retry_delays.size(),
                to_string(policy.on_worker_death), abilities_.slots);
}

void WorkerWorld::play() {
  static constexpr auto moves = std::to_array<MoveOf<WorkerWorld>>({
      {&WorkerWorld::run_actor, 300, true},
      {&WorkerWorld::end_some_attempt, 30, true},
      {&WorkerWorld::pass_time, 30, true},
      {&WorkerWorld::enqueue, 10, true},
      {&WorkerWorld::execute_late_call, 6, true},
      {&WorkerWorld::kill_actor, 3, false},
      {&WorkerWorld::stop_actor, 6, false},
      {&WorkerWorld::freeze, 2, false},
      {&WorkerWorld::jump_database_clock, 1, false},
      {&WorkerWorld::cancel_job, 4, false},
      {&WorkerWorld::extend_deadline, 6, false},
      {&WorkerWorld::cut_broker_connection, 6, false},
      {&WorkerWorld::take_database_down, 2, false},
      {&WorkerWorld::enqueue_expiring, 3, false},
      {&WorkerWorld::retry_dead_letter, 10, false},
  });
  for (auto& actor : actors_)
    std::visit([&](auto& process) { start(process); }, actor);
  play_moves(*this, moves, choices_, history_);
  play_healed();
}

testing::Tables& WorkerWorld::tables() {
  return database_->unlocked_tables();
}

std::vector<RecordAnswer> WorkerWorld::record(RecordRequest request) {
  for (auto& update : request.updates) {
    if (run_.planted("deaths_not_counted")) update.deaths = 0;
    if (run_.planted("attempts_not_counted")) update.attempts = 0;
    if (run_.planted("releases_not_counted")) update.snoozes = 0;
    if (run_.planted("hook_not_written")) update.events.clear();
    if (run_.planted("job_retried_early") && update.keeps_failure) update.available_in /= 2;
    if (run_.planted("database_outage_charged") && update.failure_code == job_code::database_failed)
      ++update.attempts;
    if (run_.planted("stale_result_accepted")) {
      update.dispatch_id =
          tables().find_delivery(update.delivery_id)->dispatch_id.value_or(update.dispatch_id);
    }
  }
  auto answers = ask(&JobStore::record, std::move(request));
  for (const auto answer : answers) {
    if (answer == RecordAnswer::stale) history_.reach(Situation::result_of_stale_dispatch);
    if (answer == RecordAnswer::repeated) history_.reach(Situation::result_repeated);
  }
  return answers;
}

// After a tick that led to nothing, the engine would give the next one at once, and so on.
void WorkerWorld::check_sleeps(const std::string& name, std::optional<Instant> wake_at) {
  if (wake_at && *wake_at <= run_.now()) history_.violate("G25", "{} spins without waiting", name);
}

// ---- the hostile phase

std::optional<Instant> WorkerWorld::ready_at(const Actor& actor) const {
  if (const auto* worker = std::get_if<WorkerProcess>(&actor)) {
    const bool busy = !worker->calls.empty() || !worker->answers.empty() || gets_ticket(*worker);
    return busy ? run_.now() : worker->core->wake_at();
  }
  const auto& keeper = std::get<KeeperProcess>(actor);
  auto at = keeper.next_pass;
  if (keeper.core && !at) {
    const bool busy = keeper.call || keeper.answer || !keeper.in_flight.empty();
    at = busy ? run_.now() : keeper.core->wake_at();
  }
  if (!keeper.host) return at;
  return std::min(keeper.next_plan, at.value_or(keeper.next_plan));
}

bool WorkerWorld::is_ready(const Actor& actor) const {
  return ready_at(actor).value_or(Instant::max()) <= run_.now();
}

WorkerWorld::Actor& WorkerWorld::choose_actor() {
  return scheduler_.choose(actors_, [&](const Actor& actor) { return is_ready(actor); });
}

WorkerWorld::WorkerProcess& WorkerWorld::choose_worker() {
  return std::get<WorkerProcess>(actors_[choices_.below(workers_)]);
}

void WorkerWorld::run_actor() {
  std::visit([&](auto& process) { take_turn(process); }, choose_actor());
}

void WorkerWorld::pass_time() {
  run_.advance(choices_.one_of({10ms, 100ms, 300ms, 500ms}));
}

void WorkerWorld::enqueue_expiring() {
  const auto after = choices_.one_of({300ms, 2000ms});
  add_job(database_time() + after);
  history_.note("  it expires in {}ms", after.count());
}

// Routing is the relay world's subject: here a job begins as its row.
void WorkerWorld::add_job(std::optional<Timestamp> expires_at) {
  Event event;
  event.id = EventId(ids_.next());
  event.type = "work";
  Delivery row;
  row.id = DeliveryId(ids_.next());
  row.event_id = event.id;
  row.event_seq = tables().insert_event(std::move(event), "");
  row.route = route_.name;
  row.status = DeliveryStatus::pending;
  row.retry_delays = route_.retry_delays;
  row.timeout = route_.timeout;
  row.on_failed = route_.on_failed;
  row.available_at = database_time();
  testing::JobColumns job;
  job.policy = *route_.job;
  job.expires_at = expires_at;
  if (choices_.chance(broker_percent_) && broker_percent_ > 0) job.transport = JobTransport::broker;
  const bool serial = choices_.chance(serial_percent_);
  if (serial && !run_.planted("serial_key_ignored")) job.policy.serial_key = "key";
  jobs_.emplace_back(row.event_seq, row.id);
  tables().insert_job(std::move(row), std::move(job));
  checker_.on_enqueued(jobs_.back().second, serial);
}

void WorkerWorld::end_some_attempt() {
  auto& worker = choose_worker();
  if (worker.attempts.empty()) return;
  const auto index = choices_.below(worker.attempts.size());
  const auto& attempt = worker.attempts[index];
  const bool ends = attempt.begun_at ? !attempt.hangs : attempt.recalled || attempt.stop_asked;
  if (ends || attempt.killed) end_attempt(worker, index);
}

void WorkerWorld::execute_late_call() {
  if (late_calls_.empty() || database_is_down()) return;
  history_.note("the database executes a call that nobody waits for");
  (void)execute(choices_.take_from(late_calls_));
}

void WorkerWorld::kill_actor() {
  auto& actor = choose_actor();
  if (auto* const keeper = std::get_if<KeeperProcess>(&actor)) return kill(*keeper);
  auto& worker = std::get<WorkerProcess>(actor);
  history_.note("{} dies", worker.name);
  start(worker);
}

void WorkerWorld::stop_actor() {
  std::visit([&](auto& process) { stop(process); }, choose_actor());
}

void WorkerWorld::freeze() {
  run_.advance(options_.dead_after);
}

void WorkerWorld::jump_database_clock() {
  const auto by = choices_.one_of({4s, -4s});
  history_.note("the database's clock jumps by {}s", by.count());
  database_skew_ += by;
  database_clock_jumped_ = true;
}

void WorkerWorld::take_database_down() {
  if (database_is_down()) return;
  const auto duration = options_.dead_after * choices_.one_of({1, 2});
  history_.note("the database is down for {}ms", duration.count());
  database_back_at_ = run_.now() + duration;
  outage_ = {database_time(), database_time() + duration};
}

void WorkerWorld::cancel_job() {
  if (jobs_.empty() || database_is_down()) return;
  const auto& [seq, id] = jobs_[choices_.below(jobs_.size())];
  history_.note("an operator cancels job {}", seq.value());
  testing::cancel_job(*database_, id, database_time());
  checker_.on_commit(database_time());
}

void WorkerWorld::retry_dead_letter() {
  if (jobs_.empty() || database_is_down()) return;
  auto& [seq, id] = jobs_[choices_.below(jobs_.size())];
  if (tables().find_delivery(id)->status != DeliveryStatus::failed) return;
  history_.note("an operator retries job {}", seq.value());
  const auto dead = id;
  const auto failures = [&] { return testing::job_failures_in(*database_, dead); };
  const auto before = failures();
  id = testing::retry_dead_letter(*database_, dead, database_time()).value();
  if (run_.planted("retry_loses_place")) {
    auto job = *tables().find_job(id);
    job.policy.serial_key.clear();
    tables().write_job_quietly(*tables().find_delivery(id), std::move(job));
  }
  if (run_.planted("retry_erases_history"))
    tables().write_job_quietly(*tables().find_delivery(dead), *tables().find_job(id));
  if (failures() != before) history_.violate("G26", "job {} loses its history", seq.value());
  checker_.on_retried(id);
}

void WorkerWorld::extend_deadline() {
  auto& worker = choose_worker();
  if (worker.attempts.empty() || database_is_down()) return;
  if (!worker.attempts.front().begun_at) return;
  const auto& task = worker.attempts.front().task;
  history_.note("{} extends job {}", worker.name, task.job.event_seq.value());
  AttemptUpdate update;
  update.delivery_id = task.job.delivery_id;
  update.dispatch_id = task.dispatch_id;
  update.extend = 2s;
  const auto state = ask(&JobStore::touch, std::move(update));
  if (!state.current) return;
  worker.answers.emplace_back(
      core::worker_input::Extended{task.dispatch_id, state.until_timeout, run_.now()});
}

void WorkerWorld::cut_broker_connection() {
  auto& worker = choose_worker();
  if (worker.connection == 0) return;
  history_.note("{} loses its connection to the broker", worker.name);
  disconnect(worker);
  step(worker, core::worker_input::SourceFailed{no_answer()});
}

// ---- the healed phase

void WorkerWorld::play_healed() {
  history_.note("faults end");
  // A relay that has gone away stays away, unless jobs need its broker.
  auto* const relay = relay_beside_workers();
  if (relay != nullptr && !relay->core && broker_percent_ > 0) start(*relay);
  const auto deadline = run_.now() + time_to_recover;
  const auto is_stopping = [](const Actor& actor) {
    return std::visit([](const auto& process) { return process.stopping; }, actor);
  };
  while (!history_.violation()) {
    for (auto& actor : actors_)
      run_until_idle(actor);
    const auto waiting = checker_.unfinished();
    if (!waiting && std::ranges::none_of(actors_, is_stopping)) return;
    if (run_.now() >= deadline) {
      if (std::ranges::any_of(actors_, is_stopping)) history_.violate("G27", "a stop never ends");
      if (waiting) history_.violate("G12", "job {} never ends", waiting->value());
    }
    auto next = deadline;
    for (const auto& actor : actors_)
      next = std::min(next, ready_at(actor).value_or(next));
    run_.advance(std::max(1ms, std::chrono::ceil<milliseconds>(next - run_.now())));
  }
}

void WorkerWorld::run_until_idle(Actor& actor) {
  auto* const worker = std::get_if<WorkerProcess>(&actor);
  for (int turn = 0; turn < most_turns_at_once && !history_.violation(); ++turn) {
    while (worker != nullptr && !worker->attempts.empty())
      end_attempt(*worker, 0);
    if (!is_ready(actor)) return;
    std::visit([&](auto& process) { take_turn(process); }, actor);
  }
  history_.violate("G25", "a process calls the store without ever waiting");
}

}  // namespace postrider::simulation
