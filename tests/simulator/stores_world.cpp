// G33. The worker cores of several stores share one handler process. Stores have backlogs, answer
// slowly, hang or are removed. A server hangs with its handlers, and the handler crashes. A core
// takes a step only when it has asked for one.
//
// The stores are models. The worker world checks what a single core does with a real store.
#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/worker/worker_core.hpp"
#include "simulator/world.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

class StoresWorld {
 public:
  explicit StoresWorld(Run& run) : run_(run), options_(draw_options()) {
    const core::WorkerCore::Abilities abilities{options_.concurrency, true, run.choices.chance(50),
                                                true};
    const bool has_two_servers = run.choices.chance(50);
    for (auto left = run.choices.one_of({2, 3, 6}); left > 0; --left) {
      const bool is_elsewhere = has_two_servers && left == 1;
      auto& store = stores_.emplace_back(
          group_, is_elsewhere && !run.planted("server_takes_all_slots") ? "second" : "first");
      store.is_elsewhere = is_elsewhere;
      store.latency = run.choices.one_of({1ms, 1ms, 20ms, 300ms});
      WorkerInfo identity;
      identity.id = WorkerId(ids_.next());
      store.core = std::make_unique<core::WorkerCore>(
          identity, options_, abilities, ids_, run.random,
          run.planted("slots_not_shared") ? nullptr : &store.member);
    }
    run.history.note("{} stores share {} slots", stores_.size(), options_.concurrency);
  }

  void play() {
    static constexpr auto moves = std::to_array<MoveOf<StoresWorld>>({
        {&StoresWorld::pass_time, 20, true},
        {&StoresWorld::enqueue, 20, true},
        {&StoresWorld::hang, 4, false},
        {&StoresWorld::hang_first_server, 4, false},
        {&StoresWorld::remove, 2, false},
        {&StoresWorld::enqueue_suspect, 3, false},
        {&StoresWorld::crash, 3, false},
    });
    for (auto& store : stores_)
      step(store, core::worker_input::Begin{});
    play_moves(*this, moves, run_.choices, run_.history);
    run_.history.note("faults end");
    const auto end = run_.now() + 2 * time_to_recover;
    while (open_jobs_ > 0 && run_.now() < end && !run_.history.violation())
      run_for(1s);
    if (open_jobs_ > 0) run_.history.violate("G12", "{} jobs never end", open_jobs_);
  }

 private:
  static constexpr std::size_t max_jobs = 60;
  static constexpr milliseconds job_time = 300ms;
  static constexpr milliseconds hang_time = 20s;
  static constexpr auto limited_queue = "limited";

  struct Tenant {
    Tenant(core::WorkerGroup& group, const std::string& server) : member(group, server) {}

    core::GroupMember member;
    std::unique_ptr<core::WorkerCore> core;
    std::optional<Instant> wake_at;
    milliseconds latency{0};
    Instant hangs_until{};
    bool is_elsewhere = false;  ///< It is not on the first server.
    bool is_removed = false;
    std::deque<Job> waiting;
    std::map<DispatchId, Job> fetched;
    std::map<std::string, Instant> unserved_since;  ///< by queue
  };
  struct Running {
    Tenant* store = nullptr;
    Task task;
  };
  struct Answer {
    Tenant* store = nullptr;
    core::WorkerInput input;
  };

  // Rare heartbeats cannot hide a missing wake-up.
  WorkerOptions draw_options() {
    WorkerOptions options;
    options.concurrency = run_.choices.one_of({1U, 3U, 10U});
    options.queues = {{"default"}, {limited_queue, 1, run_.choices.one_of({1U, 2U})}};
    options.heartbeat = 60s;
    options.record_interval = 20ms;
    options.dead_after = 600s;
    options.grace = options.hard_grace = job_time / 4;
    return options;
  }

  // ---- moves

  Tenant& choose_store() { return stores_[run_.choices.below(stores_.size())]; }
  void pass_time() { run_for(run_.choices.one_of({10ms, 300ms, 2000ms})); }
  void enqueue() { add_jobs(run_.choices.one_of({1U, 1U, 3U, 40U}), ""); }

  void enqueue_suspect() {
    has_suspects_ = true;
    add_jobs(1, job_code::worker_died);
  }

  void add_jobs(std::size_t count, std::string_view last_code) {
    auto& store = choose_store();
    if (store.is_removed) return;
    Job job;
    job.queue = options_.queues[run_.choices.below(2)].queue;
    job.last_code = last_code;
    job.on_worker_death = OnWorkerDeath::retry;
    job.max_deaths = 100;
    job.retry_delays = {1s};
    run_.history.note("store {} gets {} jobs in {} {}", store.member.id(), count, job.queue,
                      last_code);
    for (; count > 0 && open_jobs_ < max_jobs; --count, ++open_jobs_) {
      job.delivery_id = DeliveryId(ids_.next());
      store.waiting.push_back(job);
    }
  }

  void hang() {
    auto& store = choose_store();
    run_.history.note("store {} hangs", store.member.id());
    store.hangs_until = run_.now() + hang_time;
  }

  // A single slot cannot be divided, so its handler would stop everybody.
  void hang_first_server() {
    if (options_.concurrency == 1 || options_.queues.back().concurrency == 1) return;
    run_.history.note("the first server hangs, and so do its handlers");
    for (auto& store : stores_) {
      if (!store.is_elsewhere) store.hangs_until = run_.now() + hang_time;
    }
    for (auto& [end, each] : std::exchange(running_, {}))
      running_.emplace(each.store->is_elsewhere ? end : run_.now() + hang_time, std::move(each));
  }

  void remove() {
    auto& store = choose_store();
    if (std::exchange(store.is_removed, true)) return;
    run_.history.note("store {} is removed", store.member.id());
    if (run_.planted("removal_kills_handler")) group_.on_stop();
    open_jobs_ -= std::exchange(store.waiting, {}).size();
    step(store, core::worker_input::Stop{});
  }

  void crash() {
    run_.history.note("the handler crashes with {} jobs", running_.size());
    has_suspects_ = true;
    const auto victims = std::exchange(running_, {});
    for (const auto& [end, victim] : victims) {
      if (victims.size() > 1) blameless_.insert(victim.task.dispatch_id);
      if (run_.planted("crash_blames_last_store"))
        static_cast<void>(victim.store->member.take_shared_crash());
      step(*victim.store,
           core::worker_input::Ended{victim.task.dispatch_id, WorkerDeath{SIGSEGV, std::nullopt}});
    }
  }

  // ---- the engines

  void run_for(milliseconds time) {
    const auto end = run_.now() + time;
    for (int turns = 0; run_.now() < end && !run_.history.violation(); ++turns) {
      if (turns > most_turns_at_once) return run_.history.violate("G25", "the stores spin");
      if (take_turn()) continue;
      turns = 0;
      check_waits();
      Instant next = end;
      if (!answers_.empty()) next = std::min(next, answers_.begin()->first);
      if (!running_.empty()) next = std::min(next, running_.begin()->first);
      for (const auto& store : stores_)
        next = std::min(next, store.wake_at.value_or(next));
      run_.advance(std::chrono::ceil<milliseconds>(next - run_.now()));
    }
  }

  bool take_turn() {
    const auto is_due = [this](const Tenant& each) {
      return each.wake_at.value_or(Instant::max()) <= run_.now();
    };
    if (!running_.empty() && running_.begin()->first <= run_.now()) {
      const auto ended = std::move(running_.extract(running_.begin()).mapped());
      step(*ended.store, core::worker_input::Ended{ended.task.dispatch_id, JobOutcome::done()});
    } else if (!answers_.empty() && answers_.begin()->first <= run_.now()) {
      auto answer = std::move(answers_.extract(answers_.begin()).mapped());
      step(*answer.store, std::move(answer.input));
    } else if (const auto due = std::ranges::find_if(stores_, is_due); due != stores_.end()) {
      step(*due, core::worker_input::Tick{});
    } else {
      return false;
    }
    return true;
  }

  void step(Tenant& store, core::WorkerInput input) {
    for (auto& action : store.core->step(std::move(input), run_.now()))
      std::visit([&](auto& asked) { this->perform(store, asked); }, action);
    store.wake_at = store.core->wake_at();
    if (run_.planted("reservation_never_ends") && store.member.reserved_until())
      store.wake_at.reset();
    for (const auto woken : group_.take_woken()) {
      if (!run_.planted("turn_not_announced")) stores_[woken - 1].wake_at = run_.now();
    }
  }

  void answer(Tenant& store, core::WorkerInput input) {
    answers_.emplace(std::max<Instant>(run_.now() + store.latency, store.hangs_until),
                     Answer{&store, std::move(input)});
  }

  template <class Action>
  void perform(Tenant& /*store*/, Action& /*action*/) {}

  void perform(Tenant& store, core::worker_action::Kill& /*kill*/) {
    run_.history.violate("G33", "store {} kills the handler of all stores", store.member.id());
  }

  void perform(Tenant& store, core::worker_action::Beat& /*beat*/) {
    answer(store, core::worker_input::Beaten{{}, run_.now()});
  }

  void perform(Tenant& store, core::worker_action::Take& take) {
    TaskBatch batch;
    for (auto& asked : take.request.queues) {
      std::erase_if(store.waiting, [&](const Job& job) {
        if (job.queue != asked.queue) return false;
        const bool is_cut = asked.at_most == 0 || batch.tasks.size() == take.request.limit;
        batch.more |= is_cut;
        if (is_cut) return false;
        --asked.at_most;
        batch.tasks.push_back({job, DispatchId(ids_.next()), event_, "", 1h, ""});
        store.fetched.emplace(batch.tasks.back().dispatch_id, job);
        return true;
      });
    }
    answer(store, core::worker_input::Taken{std::move(batch), run_.now()});
  }

  void perform(Tenant& store, core::worker_action::Record& record) {
    const auto& updates = record.request.updates;
    for (const auto& update : updates) {
      auto job = std::move(store.fetched.extract(update.dispatch_id).mapped());
      if (blameless_.contains(update.dispatch_id) && update.deaths > job.deaths)
        run_.history.violate("G14", "a job is charged with a crash although it was not alone");
      job.last_code = update.failure_code;
      if (update.status == DeliveryStatus::pending && !store.is_removed) {
        store.waiting.push_front(std::move(job));
      } else {
        --open_jobs_;
      }
    }
    answer(store,
           core::worker_input::Recorded{std::vector(updates.size(), RecordAnswer::recorded)});
  }

  void perform(Tenant& store, core::worker_action::Start& start) {
    run_.history.note("store {} starts a job of {}", store.member.id(), start.task.job.queue);
    store.unserved_since.erase(start.task.job.queue);
    running_.emplace(run_.now() + job_time, Running{&store, std::move(start.task)});
    std::size_t limited = 0;
    for (const auto& [end, each] : running_) {
      if (each.task.job.queue == limited_queue) ++limited;
      if (running_.size() > 1 && core::suspicion_of(each.task.job) == core::JobSuspicion::strong)
        run_.history.violate("G14", "a suspect does not run alone");
    }
    if (running_.size() > options_.concurrency || limited > options_.queues.back().concurrency)
      run_.history.violate("G25", "the handler has more jobs than its limits allow");
  }

  // A queue waits for a poll and a few rounds of the stores, but not for a backlog or an outage.
  // Everybody waits for a suspect.
  void check_waits() {
    auto bound = 3 * options_.poll;
    for (const auto& store : stores_)
      bound += 4 * (job_time + store.latency);
    for (auto& store : stores_) {
      if (has_suspects_ || run_.now() < store.hangs_until) store.unserved_since.clear();
      for (const auto& share : options_.queues) {
        if (std::ranges::count(store.waiting, share.queue, &Job::queue) == 0) continue;
        if (run_.now() >
            store.unserved_since.try_emplace(share.queue, run_.now()).first->second + bound)
          run_.history.violate("G33", "store {} waits too long in {}", store.member.id(),
                               share.queue);
      }
    }
  }

  Run& run_;
  const WorkerOptions options_;
  const std::shared_ptr<const Event> event_ = std::make_shared<Event>();
  IdGenerator ids_{run_.clock, run_.random};
  core::WorkerGroup group_{options_.concurrency, options_.queues};
  std::deque<Tenant> stores_;
  std::multimap<Instant, Answer> answers_;
  std::multimap<Instant, Running> running_;  ///< by their ends
  std::set<DispatchId> blameless_;
  std::size_t open_jobs_ = 0;
  bool has_suspects_ = false;
};

}  // namespace

void play_stores_world(Run& run) {
  StoresWorld(run).play();
}

}  // namespace postrider::simulation
