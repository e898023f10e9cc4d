// G5 and G12 for jobs without rows. Worker cores fetch through the shipped reserving store. Between
// any two of its transactions, another worker may act, and an answer may be lost. Workers crash and
// freeze, jobs fail, hang and are delayed, and an operator repairs, pauses and rebuilds.
#include <algorithm>
#include <array>
#include <chrono>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "core/jobs/job_verdict.hpp"
#include "core/worker/worker_core.hpp"
#include "engine/reserving_store.hpp"
#include "simulator/memory_backlogs.hpp"
#include "stores/memory/operator_actions.hpp"
#include "values/subscriber.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

class ReservationsWorld {
 public:
  explicit ReservationsWorld(Run& run) : run_(run) {
    auto& choices = run.choices;
    options_.concurrency = choices.one_of({1U, 3U, 10U});
    options_.queues = {{queue_name, 1, 0}};
    options_.heartbeat = 1s;
    options_.dead_after = 5s;
    race_percent_ = choices.one_of({0U, 30U});
    fault_percent_ = choices.one_of({0U, 0U, 5U});
    for (const auto* const name : {"invoice", "stock"}) {
      const int kind = choices.one_of({0, 1, 2});
      const auto route = subscriber_route_name(name);
      backlogs_.subscribers[route] = {route,
                                      name,
                                      queue_name,
                                      kind < 2,
                                      {300ms, 300ms},
                                      20s,
                                      1h,
                                      kind == 0 ? OnFailed::halt : OnFailed::skip,
                                      OnWorkerDeath::retry,
                                      2};
      routes_.push_back(route);
    }
  }

  void play() {
    static constexpr auto moves = std::to_array<MoveOf<ReservationsWorld>>({
        {&ReservationsWorld::pass_time, 25, true},
        {&ReservationsWorld::emit, 20, true},
        {&ReservationsWorld::emit_burst, 2, false},
        {&ReservationsWorld::choose_next_end, 10, false},
        {&ReservationsWorld::crash, 3, false},
        {&ReservationsWorld::freeze, 4, false},
        {&ReservationsWorld::repair_one, 8, false},
        {&ReservationsWorld::pause_or_resume_queue, 2, false},
        {&ReservationsWorld::rebuild, 3, false},
    });
    for (auto count = run_.choices.one_of({1, 2, 3}); count > 0; --count)
      start_worker();
    play_moves(*this, moves, run_.choices, run_.history);
    run_.history.note("faults end");
    race_percent_ = fault_percent_ = 0;
    next_ends_.clear();
    tables().queues()[queue_name].paused_at.reset();
    for (const auto end = run_.now() + time_to_recover;
         !is_drained() && !run_.history.violation();) {
      if (run_.now() > end) return run_.history.violate("G12", "a subscriber's job never ends");
      while (repair(true)) {
      }
      run_for(1s);
    }
    check_finished_rows();
  }

 private:
  static constexpr std::size_t max_events = 70;
  static constexpr auto queue_name = "default";

  enum class End : std::uint8_t { plain, slow, with_result, retry, failure };
  struct Process {
    engine::ReservedJobs reserved;
    std::unique_ptr<JobStore> store;
    std::unique_ptr<core::WorkerCore> core;
    std::multimap<Instant, core::WorkerInput> inputs;
    std::map<DispatchId, Task> running;
    Instant frozen_until = {};
    bool is_acting = false;
  };

  testing::Tables& tables() { return database_->unlocked_tables(); }

  void start_worker() {
    auto& worker = workers_.emplace_back();
    WorkerInfo identity;
    identity.id = WorkerId(ids_.next());
    const core::WorkerCore::Abilities abilities{options_.concurrency, true,
                                                run_.choices.chance(50)};
    worker.core =
        std::make_unique<core::WorkerCore>(identity, options_, abilities, ids_, run_.random);
    worker.reserved.set_routes(routes_);
    const auto open = [this](JobStore& /*rows*/) {
      return std::make_unique<MemoryBacklogs>(run_, tables(), backlogs_,
                                              [this] { return interrupt(); });
    };
    worker.store = engine::with_reservations(testing::make_memory_job_store(database_), open,
                                             worker.reserved, run_.clock);
    core::worker_input::Begin begin;
    for (const auto& route : routes_)
      begin.subscribers.push_back({route, queue_name});
    worker.inputs.emplace(run_.now(), std::move(begin));
  }

  // ---- moves

  void pass_time() { run_for(run_.choices.one_of({2ms, 30ms, 400ms, 2000ms})); }
  void emit() { write(run_.choices.below(4), run_.choices.chance(10) ? 700ms : 0ms); }

  void emit_burst() {
    const bool is_of_one_key = run_.choices.chance(50);
    for (std::size_t i = 0; i < 20; ++i)
      write(is_of_one_key ? 0 : 4 + i, 0ms);
  }

  void write(std::size_t aggregate, milliseconds delay) {
    if (tables().events().size() == max_events) return;
    Event event;
    event.id = EventId(ids_.next());
    event.type = "order";
    event.aggregate = Aggregate{"order", std::to_string(aggregate)};
    event.created_at = run_.clock.wall();
    if (delay > 0ms) event.available_at = event.created_at + delay;
    const auto seq = tables().insert_event(std::move(event), "");
    run_.history.note("event {} of aggregate {} is owed", seq.value(), aggregate);
    for (const auto& route : routes_)
      tables().routes().owed[route].insert(seq);
    for (auto& worker : workers_)
      answer(worker, core::worker_input::Woken{});
  }

  void choose_next_end() {
    next_ends_.push_back(
        run_.choices.one_of({End::slow, End::with_result, End::retry, End::failure, End::failure}));
  }

  auto choose_worker() {
    return std::next(workers_.begin(),
                     static_cast<std::ptrdiff_t>(run_.choices.below(workers_.size())));
  }

  void crash() {
    run_.history.note("a worker crashes, and another starts");
    workers_.erase(choose_worker());
    start_worker();
  }

  void freeze() {
    const auto time = run_.choices.one_of({1500ms, 12'000ms});
    run_.history.note("a worker freezes for {} ms", time.count());
    choose_worker()->frozen_until = run_.now() + time;
  }

  void repair_one() { repair(run_.choices.chance(80)); }

  bool repair(bool retries) {
    for (const auto* const row : tables().open_deliveries()) {
      if (row->status != DeliveryStatus::failed) continue;
      run_.history.note("an operator {} job {} of {}", retries ? "retries" : "discards",
                        row->event_seq.value(), row->route);
      const auto id = row->id;
      if (retries) {
        static_cast<void>(testing::retry_dead_letter(*database_, id, run_.clock.wall()));
      } else {
        testing::discard_dead_letter(*database_, id, run_.clock.wall());
      }
      return true;
    }
    return false;
  }

  void pause_or_resume_queue() {
    auto& paused_at = tables().queues()[queue_name].paused_at;
    paused_at = paused_at ? std::nullopt : std::optional(run_.clock.wall());
    run_.history.note("the queue is {}", paused_at ? "paused" : "resumed");
  }

  // As its transfer does, it ends the reservations, and waits for the jobs that run.
  void rebuild() {
    auto& subscriber = backlogs_.subscribers.at(routes_.front());
    const auto& route = subscriber.route;
    MemoryBacklogs store(run_, tables(), backlogs_, [] { return Result<void>(); });
    const auto end_all = [&](auto& open) { return give_rows(open, backlogs_.reservations); };
    if (!store.transact(no_wait_, end_all)) return;
    run_.history.note("a rebuild of {} begins", route);
    subscriber.may_reserve = false;
    const auto runs = [&](const Delivery* row) {
      return row->route == route && row->status == DeliveryStatus::dispatched;
    };
    while (!run_.history.violation() && std::ranges::any_of(tables().open_deliveries(), runs))
      run_for(300ms);
    for (const auto& each : tables().events()) {
      for (const auto* row = latest_row(route, each.first); row != nullptr;
           row = latest_row(route, each.first))
        tables().erase_delivery(DeliveryId(row->id));
      tables().routes().owed[route].insert(each.first);
    }
    run_.advance(1ms);
    subscriber.rebuilt_at = run_.clock.wall();
    subscriber.may_reserve = true;
  }

  // ---- the engines

  Result<void> interrupt() {
    if (!std::exchange(is_racing_, true)) {
      if (run_.choices.chance(race_percent_)) take_turn(*choose_worker());
      is_racing_ = false;
    }
    if (!run_.choices.chance(fault_percent_)) return {};
    run_.history.note("  a call gets no answer");
    return no_answer();
  }

  void run_for(milliseconds time) {
    const auto end = run_.now() + time;
    for (int turns = 0; run_.now() < end && !run_.history.violation(); ++turns) {
      if (turns > most_turns_at_once) return run_.history.violate("G25", "a worker spins");
      if (run_.now() >= reap_at_) reap();
      auto next = std::min<Instant>(end, reap_at_);
      for (auto& worker : workers_)
        next = std::min<Instant>(next, take_turn(worker));
      if (next <= run_.now()) continue;
      turns = 0;
      run_.advance(std::chrono::ceil<milliseconds>(next - run_.now()));
    }
  }

  void reap() {
    reap_at_ = run_.now() + 1s;
    const auto now = run_.clock.wall();
    const auto lost = reaper_->lost({options_.dead_after, 100, now}, no_wait_).value();
    RecordRequest ends{{}, now};
    for (const auto& attempt : lost.attempts) {
      run_.history.note("job {} of {} is reaped", attempt.job.event_seq.value(), attempt.job.route);
      const auto end = attempt.worker_died ? AttemptEnd(WorkerDeath{}) : AttemptEnd(TimedOut{});
      ends.updates.push_back(core::judge_job(attempt.job, attempt.dispatch_id, end));
      reaped_.insert(attempt.dispatch_id);
    }
    static_cast<void>(reaper_->record(ends, no_wait_).value());
  }

  /// Returns when the worker has its next turn.
  Instant take_turn(Process& worker) {
    const auto input_at = worker.inputs.empty() ? Instant::max() : worker.inputs.begin()->first;
    const auto at = std::max(std::min(input_at, worker.core->wake_at().value_or(input_at)),
                             worker.frozen_until);
    if (at > run_.now() || worker.is_acting) return at;
    core::WorkerInput input = core::worker_input::Tick{};
    if (input_at <= run_.now())
      input = std::move(worker.inputs.extract(worker.inputs.begin()).mapped());
    if (const auto* const ended = std::get_if<core::worker_input::Ended>(&input))
      worker.running.erase(ended->dispatch_id);
    worker.is_acting = true;
    for (auto& action : worker.core->step(std::move(input), run_.now()))
      std::visit([&](auto& asked) { this->perform(worker, asked); }, action);
    worker.is_acting = false;
    return run_.now();
  }

  void answer(Process& worker, core::WorkerInput input) {
    worker.inputs.emplace(run_.now() + 1ms, std::move(input));
  }

  template <class Action>
  void perform(Process& /*worker*/, Action& /*action*/) {}

  void perform(Process& worker, core::worker_action::Beat& beat) {
    beat.request.now = run_.clock.wall();
    auto heard = worker.store->heartbeat(beat.request, no_wait_).value();
    for (const auto& dispatch : heard.lost) {
      if (!reaped_.contains(dispatch))
        run_.history.violate("G5", "a worker is told that it has lost a job that it still has");
    }
    answer(worker, core::worker_input::Beaten{std::move(heard), run_.now()});
  }

  void perform(Process& worker, core::worker_action::Take& take) {
    take.request.now = run_.clock.wall();
    auto batch = worker.store->take(take.request, no_wait_);
    if (!batch) return answer(worker, core::worker_input::TakeFailed{batch.error()});
    for (const auto& task : batch->tasks) {
      check_fetched(task);
      worker.running.emplace(task.dispatch_id, task);
    }
    answer(worker, core::worker_input::Taken{std::move(batch).value(), run_.now()});
  }

  void perform(Process& worker, core::worker_action::Record& record) {
    record.request.now = run_.clock.wall();
    for (const auto& update : record.request.updates)
      worker.running.erase(update.dispatch_id);
    auto answers = worker.store->record(record.request, no_wait_);
    if (!answers) return answer(worker, core::worker_input::RecordFailed{answers.error()});
    answer(worker, core::worker_input::Recorded{std::move(answers).value()});
  }

  void perform(Process& worker, core::worker_action::Start& start) {
    const auto& job = start.task.job;
    run_.history.note("job {} of {} starts", job.event_seq.value(), job.route);
    const auto end = next_ends_.empty() ? End::plain : next_ends_.back();
    if (!next_ends_.empty()) next_ends_.pop_back();
    auto outcome = end == End::with_result ? JobOutcome::done_with("1") : JobOutcome::done();
    if (end == End::retry) outcome = JobOutcome::retry("busy");
    if (end == End::failure) outcome = JobOutcome::fail("broken");
    if (outcome.kind == JobOutcome::Kind::done) succeeded_.insert(job.id());
    worker.inputs.emplace(run_.now() + (end == End::slow ? 2500ms : 25ms),
                          core::worker_input::Ended{start.task.dispatch_id, outcome});
  }

  // ---- checks

  const Delivery* latest_row(const std::string& route, Seq seq) {
    const auto first = tables().deliveries().find({seq, route});
    if (first == tables().deliveries().end()) return nullptr;
    return tables().generations_of(first->second.id).back();
  }

  [[nodiscard]] DeliveryId expected_id(const std::string& route, const Event& event) const {
    OwedJob job{event.seq.value(), event.id};
    job.created_at = event.created_at;
    return id_of(backlogs_.subscribers.at(route), job);
  }

  void check_fetched(const Task& task) {
    const auto& route = task.job.route;
    const auto& event = *task.event;
    const auto seq = event.seq.value();
    if (task.job.id() != expected_id(route, event))
      run_.history.violate("G5", "job {} of {} has another id", seq, route);
    if (event.available_at > run_.clock.wall())
      run_.history.violate("G5", "job {} of {} runs before it is due", seq, route);
    const auto is_ordered = backlogs_.subscribers.at(route).is_ordered;
    for (const auto& worker : workers_) {
      for (const auto& [dispatch, other] : worker.running) {
        const bool has_its_key =
            is_ordered ? other.event->aggregate == event.aggregate : other.event->seq == event.seq;
        if (other.job.route == route && has_its_key && !reaped_.contains(dispatch))
          run_.history.violate("G5", "job {} of {} runs beside one of its key", seq, route);
      }
    }
    for (const auto& [earlier, stored] : tables().events()) {
      if (!is_ordered || earlier >= event.seq || stored.event->aggregate != event.aggregate)
        continue;
      if (stored.event->available_at > run_.clock.wall()) continue;  // It holds up nothing yet.
      const auto* const row = latest_row(route, earlier);
      if (row == nullptr || testing::blocks(*row))
        run_.history.violate("G5", "job {} of {} passes job {}", seq, route, earlier.value());
    }
  }

  [[nodiscard]] bool is_drained() {
    const auto is_empty = [](const auto& each) { return each.second.empty(); };
    return backlogs_.reservations.empty() && tables().open_deliveries().empty() &&
           std::ranges::all_of(tables().routes().owed, is_empty);
  }

  void check_finished_rows() {
    for (const auto& route : routes_) {
      for (const auto& [seq, stored] : tables().events()) {
        const auto* const row = latest_row(route, seq);
        const bool has_run = succeeded_.contains(expected_id(route, *stored.event));
        if (row == nullptr || (row->status == DeliveryStatus::completed && !has_run))
          run_.history.violate("G5", "job {} of {} is lost", seq.value(), route);
      }
    }
  }

  Run& run_;
  const Deadline no_wait_ = Deadline::after({});
  IdGenerator ids_{run_.clock, run_.random};
  WorkerOptions options_;
  unsigned race_percent_ = 0;
  unsigned fault_percent_ = 0;
  bool is_racing_ = false;
  const std::shared_ptr<testing::MemoryDatabase> database_ =
      testing::make_memory_database(1, run_.clock, run_.random);
  const std::unique_ptr<JobStore> reaper_ = testing::make_memory_job_store(database_);
  Instant reap_at_ = run_.now();
  BacklogTables backlogs_;
  std::vector<std::string> routes_;
  std::list<Process> workers_;
  std::vector<End> next_ends_;
  std::set<DispatchId> reaped_;
  std::set<DeliveryId> succeeded_;
};

}  // namespace

void play_reservations_world(Run& run) {
  ReservationsWorld(run).play();
}

}  // namespace postrider::simulation
