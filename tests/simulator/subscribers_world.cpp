// G5 and G6 for subscribers. Two worker cores fetch from the store in memory, and the older one may
// lack a subscriber, or declare none. Subscribers hang, have backlogs and fail for good, the newer
// worker is away for weeks, and an operator pauses them, and retries and discards dead letters.
//
// In some runs the three are plain jobs of two services that share a queue, and have no shares.
// Calls of the store never fail here. The worker world checks what a core does when they do.
#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/worker/worker_core.hpp"
#include "simulator/world.hpp"
#include "stores/memory/memory_database.hpp"
#include "stores/memory/operator_actions.hpp"
#include "values/subscriber.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

class SubscribersWorld {
 public:
  explicit SubscribersWorld(Run& run) : run_(run) {
    auto& choices = run.choices;
    options_.concurrency = choices.one_of({5U, 10U});
    options_.queues = {{queue_name, 1, choices.one_of({0U, 0U, 5U})}};
    options_.heartbeat = 2s;
    options_.dead_after = 600s;
    for (const auto* const name : {"invoice", "mail", "stock"}) {
      const int kind = choices.one_of({0, 1, 2});
      subscribers_.push_back({name, subscriber_route_name(name), kind < 2, kind == 0});
      run.history.note(
          "{} is {}", name,
          std::array{"halting", "ordered", "unordered"}.at(static_cast<std::size_t>(kind)));
    }
    workers_.resize(choices.one_of({1U, 2U}));
    workers_.back().lacks_last = workers_.size() > 1 && choices.chance(70);
    if (workers_.size() > 1 && !workers_.back().lacks_last) {
      // It comes first, or the other worker would leave it few jobs.
      workers_.front().declares_none = true;
      run.history.note("a worker has the handlers, but declares no subscriber");
    }
    are_plain_jobs_ = workers_.back().lacks_last && choices.chance(30);
    if (are_plain_jobs_) run.history.note("the jobs are enqueued, and belong to no subscriber");
  }

  void play() {
    static constexpr auto moves = std::to_array<MoveOf<SubscribersWorld>>({
        {&SubscribersWorld::pass_time, 20, true},
        {&SubscribersWorld::emit, 20, true},
        {&SubscribersWorld::add_backlog, 4, false},
        {&SubscribersWorld::hang, 6, false},
        {&SubscribersWorld::fail_next_job, 8, false},
        {&SubscribersWorld::repair_some, 4, false},
        {&SubscribersWorld::pause_or_resume, 3, false},
        {&SubscribersWorld::leave_for_weeks, 2, false},
    });
    for (auto& worker : workers_)
      start(worker);
    play_moves(*this, moves, run_.choices, run_.history);
    run_.history.note("faults end");
    for (auto& each : subscribers_)
      set_paused(each, false);
    const auto end = run_.now() + time_to_recover;
    const auto is_open = [](const Work& work) { return !is_done(work); };
    while (std::ranges::any_of(work_, is_open) && !run_.history.violation()) {
      if (run_.now() > end) return run_.history.violate("G12", "a subscriber's job never ends");
      for (auto& work : work_)
        repair(work, true);
      run_for(1s);
    }
  }

 private:
  static constexpr std::size_t max_jobs = 48;
  static constexpr milliseconds job_time = 200ms;
  static constexpr milliseconds hang_time = 8s;
  static constexpr milliseconds absence = 16s;
  static constexpr milliseconds refusal_delay = 15s;
  static constexpr auto queue_name = "default";

  struct Subscriber {
    std::string job;
    std::string route;
    bool is_ordered = true;
    bool halts = false;
    bool fails_next = false;
    bool is_paused = false;
    Instant pause_known_at = {};  ///< By then, every worker has heard of its last change.
    Instant hangs_until = {};
    std::optional<Instant> unserved_since = {};
  };
  /// One event for one subscriber.
  struct Work {
    Subscriber* subscriber = nullptr;
    std::size_t aggregate = 0;
    const Delivery* row = nullptr;  ///< of its latest generation
  };
  struct Process {
    std::unique_ptr<core::WorkerCore> core;
    std::unique_ptr<JobStore> store;
    bool lacks_last = false;  ///< of the subscribers
    bool declares_none = false;
    Instant away_until = {};            ///< Its fetches find nothing until then.
    std::optional<Instant> refused_at;  ///< when its core has last heard of a missing handler
    std::multimap<Instant, core::WorkerInput> inputs;
    std::map<DispatchId, const Subscriber*> running;
  };

  testing::Tables& tables() { return database_->unlocked_tables(); }

  [[nodiscard]] bool has(const Process& worker, const Subscriber& subscriber) const {
    return !worker.lacks_last || &subscriber != &subscribers_.back();
  }

  [[nodiscard]] bool has_shares(const Process& worker) const {
    return !worker.declares_none && !are_plain_jobs_;
  }

  void start(Process& worker) {
    WorkerInfo identity;
    identity.id = WorkerId(ids_.next());
    const core::WorkerCore::Abilities abilities{options_.concurrency, true,
                                                run_.choices.chance(50)};
    worker.core =
        std::make_unique<core::WorkerCore>(identity, options_, abilities, ids_, run_.random);
    worker.store = testing::make_memory_job_store(database_);
    core::worker_input::Begin begin;
    for (const auto& each : subscribers_) {
      if (has(worker, each) && has_shares(worker) && !run_.planted("subscribers_share_no_slots"))
        begin.subscribers.push_back({each.route, queue_name});
    }
    step(worker, std::move(begin));
  }

  // ---- moves

  Subscriber& choose_subscriber() { return subscribers_[run_.choices.below(subscribers_.size())]; }
  void pass_time() { run_for(run_.choices.one_of({10ms, 300ms, 2000ms})); }

  void emit() {
    const auto aggregate = run_.choices.below(3);
    run_.history.note("an event of aggregate {} is routed", aggregate);
    for (auto& each : subscribers_)
      add_job(each, aggregate);
  }

  void add_backlog() {
    auto& subscriber = choose_subscriber();
    run_.history.note("{} gets a backlog", subscriber.job);
    for (std::size_t jobs = 0; jobs < 2 * max_jobs / 3; ++jobs)
      add_job(subscriber, max_jobs + work_.size());
  }

  void add_job(Subscriber& subscriber, std::size_t aggregate) {
    if (work_.size() == max_jobs) return;
    Event event;
    event.id = EventId(ids_.next());
    event.type = "order";
    Delivery row;
    const auto id = row.id = DeliveryId(ids_.next());
    row.event_id = event.id;
    row.event_seq = tables().insert_event(std::move(event), "");
    row.route = are_plain_jobs_ ? "@enqueue" : subscriber.route;
    row.status = DeliveryStatus::pending;
    row.timeout = 1h;
    row.available_at = run_.clock.wall();
    const bool halts = subscriber.halts && !run_.planted("halted_key_passed");
    row.on_failed = halts ? OnFailed::halt : OnFailed::skip;
    testing::JobColumns job;
    job.policy.job = subscriber.job;
    job.policy.queue = queue_name;
    if (subscriber.is_ordered)
      job.policy.serial_key = own_key_prefix(subscriber.route) + std::to_string(aggregate);
    tables().insert_job(std::move(row), std::move(job));
    work_.push_back({&subscriber, aggregate, tables().find_delivery(id)});
  }

  void hang() {
    auto& subscriber = choose_subscriber();
    run_.history.note("{} hangs", subscriber.job);
    subscriber.hangs_until = run_.now() + hang_time;
  }

  void fail_next_job() { choose_subscriber().fails_next = true; }

  void pause_or_resume() {
    auto& subscriber = choose_subscriber();
    if (!are_plain_jobs_) set_paused(subscriber, !subscriber.is_paused);
  }

  void set_paused(Subscriber& subscriber, bool is_paused) {
    if (std::exchange(subscriber.is_paused, is_paused) == is_paused) return;
    run_.history.note("{} is {}", subscriber.job, is_paused ? "paused" : "resumed");
    subscriber.pause_known_at = run_.now() + options_.heartbeat + 10ms;
  }

  void repair_some() {
    const bool retries = run_.choices.chance(50);
    for (auto& work : work_) {
      if (repair(work, retries)) return;
    }
  }

  bool repair(Work& work, bool retries) {
    if (work.row->status != DeliveryStatus::failed) return false;
    run_.history.note("an operator {} job {}", retries ? "retries" : "discards",
                      work.row->event_seq.value());
    auto id = work.row->id;
    if (retries) {
      id = testing::retry_dead_letter(*database_, id, run_.clock.wall()).value();
    } else {
      testing::discard_dead_letter(*database_, id, run_.clock.wall());
    }
    work.row = tables().find_delivery(id);
    return true;
  }

  // The jobs that wait have been refused as often as weeks would bring about.
  void leave_for_weeks() {
    if (!workers_.back().lacks_last) return;
    run_.history.note("no worker has {} for weeks", subscribers_.back().job);
    workers_.front().away_until = run_.now() + absence;
    for (const auto& work : work_) {
      if (work.subscriber != &subscribers_.back() || work.row->status != DeliveryStatus::pending)
        continue;
      auto job = *tables().find_job(work.row->id);
      job.snoozes = JobOutcome::most_snoozes;
      tables().write_job_quietly(*work.row, std::move(job));
    }
  }

  // ---- the engines

  void run_for(milliseconds time) {
    const auto end = run_.now() + time;
    for (int turns = 0; run_.now() < end && !run_.history.violation(); ++turns) {
      if (turns > most_turns_at_once) return run_.history.violate("G25", "a worker spins");
      auto next = end;
      for (auto& worker : workers_)
        next = std::min<Instant>(next, take_turn(worker));
      if (next <= run_.now()) continue;
      turns = 0;
      check_waits();
      run_.advance(std::chrono::ceil<milliseconds>(next - run_.now()));
    }
  }

  /// Returns when the worker has its next turn.
  Instant take_turn(Process& worker) {
    const auto input_at = worker.inputs.empty() ? Instant::max() : worker.inputs.begin()->first;
    const auto at = std::min(input_at, worker.core->wake_at().value_or(input_at));
    if (at > run_.now()) return at;
    if (input_at > run_.now()) {
      step(worker, core::worker_input::Tick{});
    } else {
      step(worker, std::move(worker.inputs.extract(worker.inputs.begin()).mapped()));
    }
    return run_.now();
  }

  void step(Process& worker, core::WorkerInput input) {
    if (const auto* const ended = std::get_if<core::worker_input::Ended>(&input))
      worker.running.erase(ended->dispatch_id);
    for (auto& action : worker.core->step(std::move(input), run_.now()))
      std::visit([&](auto& asked) { this->perform(worker, asked); }, action);
  }

  void answer(Process& worker, core::WorkerInput input) {
    worker.inputs.emplace(run_.now() + 1ms, std::move(input));
  }

  [[nodiscard]] std::vector<std::string> paused_routes() const {
    std::vector<std::string> routes;
    for (const auto& each : subscribers_) {
      if (each.is_paused) routes.push_back(each.route);
    }
    return routes;
  }

  template <class Action>
  void perform(Process& /*worker*/, Action& /*action*/) {}

  void perform(Process& worker, core::worker_action::Beat& beat) {
    beat.request.now = run_.clock.wall();
    core::worker_input::Beaten beaten{worker.store->heartbeat(beat.request, no_wait_).value(),
                                      run_.now()};
    if (beat.reads_pauses) beaten.paused_routes = paused_routes();
    answer(worker, std::move(beaten));
  }

  void perform(Process& worker, core::worker_action::Take& take) {
    take.request.now = run_.clock.wall();
    if (run_.planted("passed_routes_fetched")) take.request.passed_routes.clear();
    if (run_.planted("passed_jobs_fetched")) take.request.passed_jobs.clear();
    if (run_.now() < worker.away_until) take.request.queues.clear();
    core::worker_input::Taken taken{worker.store->take(take.request, no_wait_).value(), run_.now()};
    if (take.needs_pauses(taken.batch) && !run_.planted("first_fetch_reads_no_pauses"))
      taken.paused_routes = paused_routes();
    // The fetch decides the order. An operator may retry an earlier job before this one starts.
    for (const auto& task : taken.batch.tasks) {
      if (has_to_wait(work_of(task)))
        run_.history.violate("G5", "job {} passes an earlier event", task.job.event_seq.value());
      const bool knows_of_lack = worker.refused_at && run_.now() > *worker.refused_at &&
                                 run_.now() < *worker.refused_at + refusal_delay;
      if (are_plain_jobs_ && knows_of_lack && !has(worker, *work_of(task).subscriber))
        run_.history.violate("G6", "a worker fetches {} again, which it lacks", task.job.job);
    }
    answer(worker, std::move(taken));
  }

  void perform(Process& worker, core::worker_action::Record& record) {
    record.request.now = run_.clock.wall();
    for (auto& update : record.request.updates) {
      if (update.failure_code != job_code::no_handler) continue;
      if (run_.planted("lacked_job_put_off")) update.available_in = refusal_delay;
      if (update.status != DeliveryStatus::pending)
        run_.history.violate("G5", "a job fails because a worker lacks its subscriber");
    }
    answer(worker,
           core::worker_input::Recorded{worker.store->record(record.request, no_wait_).value()});
  }

  void perform(Process& worker, core::worker_action::Start& start) {
    const auto& task = start.task;
    auto& subscriber = *work_of(task).subscriber;
    if (!has(worker, subscriber)) {
      auto refusal = JobOutcome::snooze(refusal_delay);
      refusal.code = job_code::no_handler;
      worker.refused_at = run_.now() + 1ms;
      return answer(worker, core::worker_input::Ended{task.dispatch_id, refusal});
    }
    run_.history.note("{} starts job {}", subscriber.job, task.job.event_seq.value());
    if (subscriber.is_paused && run_.now() > subscriber.pause_known_at)
      run_.history.violate("G6", "{} starts a job although it is paused", subscriber.job);
    subscriber.unserved_since.reset();
    worker.running.emplace(task.dispatch_id, &subscriber);
    const auto held = std::ranges::count_if(
        worker.running, [&](const auto& each) { return each.second == &subscriber; });
    if (has_shares(worker) && 5 * static_cast<std::size_t>(held) > 4 * slots())
      run_.history.violate("G6", "{} holds {} of {} slots", subscriber.job, held, slots());
    const bool fails = std::exchange(subscriber.fails_next, false);
    worker.inputs.emplace(std::max<Instant>(run_.now() + job_time, subscriber.hangs_until),
                          core::worker_input::Ended{
                              task.dispatch_id, fails ? JobOutcome::fail(job_code::handler_error)
                                                      : JobOutcome::done()});
  }

  // ---- checks

  [[nodiscard]] std::size_t slots() const {
    const auto of_queue = options_.queues.front().concurrency;
    return of_queue > 0 ? of_queue : options_.concurrency;
  }

  [[nodiscard]] const Work& work_of(const Task& task) const {
    return *std::ranges::find(work_, task.job.delivery_id,
                              [](const Work& each) { return each.row->id; });
  }

  [[nodiscard]] static bool is_done(const Work& work) {
    return work.row->status == DeliveryStatus::completed ||
           work.row->status == DeliveryStatus::discarded;
  }

  /// Whether an earlier event of its aggregate holds it up, or a later one runs.
  [[nodiscard]] bool has_to_wait(const Work& work) const {
    return work.subscriber->is_ordered && std::ranges::any_of(work_, [&](const Work& other) {
             if (other.subscriber != work.subscriber || other.aggregate != work.aggregate)
               return false;
             const auto status = other.row->status;
             if (&other >= &work) return &other != &work && status == DeliveryStatus::dispatched;
             return !is_done(other) && (status != DeliveryStatus::failed || work.subscriber->halts);
           });
  }

  // A subscriber waits for a poll and a few jobs, but not for the backlog of another. One that
  // hangs may take the last slot, unless it already has one.
  void check_waits() {
    const auto bound = options_.poll + 4 * job_time;
    const auto hangs = [this](const Subscriber& each) { return run_.now() < each.hangs_until; };
    const bool has_room =
        !are_plain_jobs_ && (std::ranges::count_if(subscribers_, hangs) < 2 || slots() > 5);
    for (auto& subscriber : subscribers_) {
      const bool is_served = std::ranges::any_of(workers_, [&](const Process& worker) {
        return has(worker, subscriber) && !worker.declares_none &&
               run_.now() >= worker.away_until && (has_room || worker.running.size() < slots());
      });
      const bool waits = std::ranges::any_of(work_, [&](const Work& work) {
        return work.subscriber == &subscriber && work.row->status == DeliveryStatus::pending &&
               !has_to_wait(work);
      });
      const bool is_paused = subscriber.is_paused || run_.now() < subscriber.pause_known_at;
      if (!is_served || !waits || is_paused || hangs(subscriber)) {
        subscriber.unserved_since.reset();
      } else if (!subscriber.unserved_since) {
        subscriber.unserved_since = run_.now();
      } else if (run_.now() > *subscriber.unserved_since + bound) {
        run_.history.violate("G6", "{} waits for another subscriber or worker", subscriber.job);
      }
    }
  }

  Run& run_;
  const Deadline no_wait_ = Deadline::after({});
  IdGenerator ids_{run_.clock, run_.random};
  WorkerOptions options_;
  const std::shared_ptr<testing::MemoryDatabase> database_ =
      testing::make_memory_database(1, run_.clock, run_.random);
  std::vector<Subscriber> subscribers_;
  bool are_plain_jobs_ = false;
  std::vector<Process> workers_;
  std::vector<Work> work_;  ///< in the order of events
};

}  // namespace

void play_subscribers_world(Run& run) {
  SubscribersWorld(run).play();
}

}  // namespace postrider::simulation
