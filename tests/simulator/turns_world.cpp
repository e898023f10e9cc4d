// G31. Tenants write bursts of jobs into one lane, and workers fetch them with a `TurnFinder` each.
// While a tenant has a job that may start, no worker starts more than a bounded number of others.
//
// The lane is a model, in which a fetch is atomic. The worker world checks that no job is lost.
#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/world.hpp"
#include "store/common/finders/turn_finder.hpp"
#include "stores/memory/memory_lane.hpp"

namespace postrider::simulation {
namespace {

using namespace std::chrono_literals;

class TurnsWorld {
 public:
  explicit TurnsWorld(Run& run)
      : run_(run),
        tenants_(run.choices.one_of({2U, 5U, 24U})),
        batch_(run.choices.one_of({1U, 2U, 4U})),
        serial_limit_(run.choices.one_of({0, 1, 2})),
        workers_(run.choices.one_of({1U, 2U})) {
    run.history.note("{} tenants with serial_limit {}; {} workers fetch {} jobs at once", tenants_,
                     serial_limit_, workers_.size(), batch_);
  }

  void play() {
    static constexpr auto moves = std::to_array<MoveOf<TurnsWorld>>({
        {&TurnsWorld::fetch_some, 30, true},
        {&TurnsWorld::write_burst, 10, true},
        {&TurnsWorld::complete_all, 20, true},
        {&TurnsWorld::pass_time, 10, true},
        {&TurnsWorld::write_for_everybody, 2, false},
        {&TurnsWorld::retry_one, 5, false},
        {&TurnsWorld::restart_worker, 1, false},
    });
    play_moves(*this, moves, run_.choices, run_.history);
    run_.history.note("faults end");
    while (!jobs_.empty() && !run_.history.violation()) {
      complete_all();
      run_.advance(100ms);
      for (auto& worker : workers_)
        fetch(worker);
    }
  }

 private:
  static constexpr std::size_t max_jobs = 100;
  static constexpr milliseconds retry_delay = 500ms;

  struct SimulatedJob {
    store::WaitingJob waiting;
    std::size_t tenant = 0;  ///< 0 has no key
    bool runs = false;
  };
  struct Worker {
    store::LaneTurns turns;
    std::map<std::size_t, std::size_t> passed_by;  ///< by tenant: starts since its last turn
  };

  /// Two laps of the keys and a few fetches that only search, with a keyless job between any two.
  [[nodiscard]] std::size_t bound() const { return 2 * (2 * tenants_ + 3 * batch_); }

  void write(std::size_t tenant, std::size_t count) {
    for (; count > 0 && jobs_.size() < max_jobs; --count) {
      auto& job = jobs_.emplace_back(SimulatedJob{{}, tenant});
      job.waiting.place = {run_.clock.wall(), ids_.next()};
      if (tenant == 0) continue;
      job.waiting.serial_limit = serial_limit_;
      auto& key = serial_limit_ > 0 ? job.waiting.serial_key : job.waiting.fairness_key;
      key = std::to_string(tenant * 7 % 29);
    }
  }

  void write_burst() {
    const auto tenant = run_.choices.below(tenants_ + 1);
    const auto count = run_.choices.one_of({1U, 3U, 40U});
    run_.history.note("tenant {} writes {} jobs", tenant, count);
    write(tenant, count);
  }

  void write_for_everybody() {
    run_.history.note("every tenant writes a job");
    for (std::size_t tenant = 1; tenant <= tenants_; ++tenant)
      write(tenant, 1);
  }

  void complete_all() {
    std::erase_if(jobs_, [](const SimulatedJob& job) { return job.runs; });
  }

  void retry_one() {
    const auto job = std::ranges::find(jobs_, true, &SimulatedJob::runs);
    if (job == jobs_.end()) return;
    run_.history.note("a job of tenant {} waits for its retry", job->tenant);
    job->runs = false;
    job->waiting.place.available_at = run_.clock.wall() + retry_delay;
  }

  void pass_time() { run_.advance(run_.choices.one_of({1ms, 100ms, 2000ms})); }

  void restart_worker() {
    run_.history.note("a worker restarts");
    workers_[run_.choices.below(workers_.size())] = {};
  }

  void fetch_some() { fetch(workers_[run_.choices.below(workers_.size())]); }

  /// The due jobs by their places, and whether each may start.
  std::map<store::JobPlace, std::pair<SimulatedJob*, bool>> due_jobs() {
    std::map<store::JobPlace, std::pair<SimulatedJob*, bool>> due;
    std::vector<int> ahead(tenants_ + 1);
    for (auto& job : jobs_) {
      const bool may_start = ahead[job.tenant]++ < serial_limit_ || !job.waiting.serial_key;
      if (!job.runs && job.waiting.place.available_at <= run_.clock.wall())
        due.emplace(job.waiting.place, std::pair(&job, may_start));
    }
    return due;
  }

  void fetch(Worker& worker) {
    const auto due = due_jobs();
    testing::MemoryLane lane;
    std::vector<SimulatedJob*> oldest_first;
    std::set<std::size_t> ready_tenants;
    for (const auto& [place, entry] : due) {
      lane.add(entry.first->waiting, entry.second);
      if (!entry.second) continue;
      oldest_first.push_back(entry.first);
      ready_tenants.insert(entry.first->tenant);
    }
    std::vector<SimulatedJob*> order;
    if (!run_.planted("oldest_job_first")) {
      const auto chosen = worker.turns.choose(lane, batch_, run_.clock.wall()).value();
      for (const auto& job : chosen)
        order.push_back(due.at(job.place).first);
    }
    order.insert(order.end(), oldest_first.begin(), oldest_first.end());

    std::erase_if(worker.passed_by,
                  [&](const auto& of) { return !ready_tenants.contains(of.first); });
    std::set<Uuid> started;
    for (auto* job : order) {
      if (started.size() == batch_ || std::exchange(job->runs, true)) continue;
      started.insert(job->waiting.place.id);
      count_start(worker, job->tenant, ready_tenants);
    }
    worker.turns.on_fetched(started);
    if (run_.planted("turns_forgotten")) worker.turns = {};
  }

  void count_start(Worker& worker, std::size_t tenant, const std::set<std::size_t>& ready_tenants) {
    run_.history.note("a job of tenant {} starts", tenant);
    for (const auto other : ready_tenants) {
      if (other != tenant && ++worker.passed_by[other] > bound())
        run_.history.violate("G31", "{} jobs have passed tenant {}", bound() + 1, other);
    }
    for (auto& each : workers_)
      each.passed_by.erase(tenant);
  }

  Run& run_;
  const std::size_t tenants_;
  const std::size_t batch_;
  const int serial_limit_;  ///< 0: tenants have fairness keys
  std::vector<Worker> workers_;
  IdGenerator ids_{run_.clock, run_.random};
  std::vector<SimulatedJob> jobs_;  ///< the open ones, in the order of their events
};

}  // namespace

void play_turns_world(Run& run) {
  TurnsWorld(run).play();
}

}  // namespace postrider::simulation
