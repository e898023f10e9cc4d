#pragma once
/// \file
/// Worker cores and job keepers as they are shipped, on a store in memory, with handlers that wait,
/// fail, hang and die, and a broker that loses and repeats tickets.
///
/// A job reaper belongs to a relay or to a worker. That of a worker ends with it, and works only
/// when `core::plan_housekeeping` says so.
///
/// A call is asked for, executed and answered at three moments, with anything in between.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/jobs/job_keeper.hpp"
#include "core/worker/worker_core.hpp"
#include "simulator/job_checker.hpp"
#include "simulator/scheduler.hpp"
#include "simulator/world.hpp"

namespace postrider::simulation {

class WorkerWorld {
 public:
  explicit WorkerWorld(Run& run);
  void play();

 private:
  struct Attempt {
    Task task;
    bool hangs = false;  // until it is killed, or faults end
    bool stop_asked = false;
    bool killed = false;
    bool recalled = false;
    bool reported = false;                 // that it has begun, or that it waits
    std::optional<Instant> begun_at = {};  // none while it waits for a transaction
    Instant handed_at = {};
  };
  struct WorkerCall {
    core::WorkerAction action;
    Instant asked_at;
  };
  struct WorkerProcess {
    std::string name;
    std::unique_ptr<core::WorkerCore> core;
    std::vector<WorkerCall> calls;
    std::vector<core::WorkerInput> answers;
    std::vector<Attempt> attempts;
    Instant heard_at;  // when its last heartbeat reached the database
    bool stopping = false;
    std::uint64_t connection = 0;  // to the broker; 0: none
    std::size_t prefetch = 0;
    std::vector<Ticket> unacknowledged;
  };
  struct KeeperProcess {
    std::string name;
    std::unique_ptr<core::JobKeeper> core;  // none while it stands by, or its relay is away
    std::optional<std::size_t> host;        // the index of its worker; none: it is a relay's
    Instant next_plan{};                    // with a host
    std::optional<core::KeeperAction> call;
    std::optional<core::KeeperInput> answer;
    std::vector<Message> in_flight;
    std::optional<Instant> next_pass;  // none during a pass
    bool stopping = false;
  };
  /// The latest outage of the database, by its own clock.
  struct Outage {
    Timestamp begin;
    Timestamp end;
  };
  using Actor = std::variant<WorkerProcess, KeeperProcess>;

  // worker_world.cpp: setup, moves, healing.
  void draw_options();
  void draw_route();
  void draw_keepers();
  void draw_handler();
  void play_healed();
  void run_until_idle(Actor& actor);
  [[nodiscard]] std::optional<Instant> ready_at(const Actor& actor) const;
  [[nodiscard]] bool is_ready(const Actor& actor) const;
  [[nodiscard]] Actor& choose_actor();
  [[nodiscard]] WorkerProcess& choose_worker();
  [[nodiscard]] Timestamp database_time() const { return run_.clock.wall() + database_skew_; }
  [[nodiscard]] bool database_is_down() const { return run_.now() < database_back_at_; }
  [[nodiscard]] testing::Tables& tables();
  [[nodiscard]] std::vector<RecordAnswer> record(RecordRequest request);
  void check_sleeps(const std::string& name, std::optional<Instant> wake_at);

  void run_actor();
  void pass_time();
  void enqueue() { add_job(std::nullopt); }
  void enqueue_expiring();
  void add_job(std::optional<Timestamp> expires_at);
  void end_some_attempt();
  void execute_late_call();
  void kill_actor();
  void stop_actor();
  void freeze();
  void jump_database_clock();
  void take_database_down();
  void cancel_job();
  void retry_dead_letter();
  void extend_deadline();
  void cut_broker_connection();

  /// One call of the store, at the database's time.
  template <class Method, class Request>
  auto ask(Method method, Request request) {
    request.now = database_time();
    auto answer = (*store_.*method)(request, no_wait_).value();
    checker_.on_commit(database_time());
    return answer;
  }

  // worker_world_workers.cpp: what engine, runner and broker are to a worker's core.
  void start(WorkerProcess& worker);
  void stop(WorkerProcess& worker);
  void take_turn(WorkerProcess& worker);
  void step(WorkerProcess& worker, core::WorkerInput input);
  void perform(WorkerProcess& worker, core::WorkerAction asked);
  void distort(core::WorkerInput& input) const;
  void check_isolation(const WorkerProcess& worker);
  void start_attempt(WorkerProcess& worker, Task task);
  void report_starts(WorkerProcess& worker);
  void check_timeouts(const WorkerProcess& worker, const RecordRequest& request);
  void see_notice(const Notice& notice);
  void end_attempt(WorkerProcess& worker, std::size_t index);
  [[nodiscard]] AttemptEnd draw_end(const Attempt& attempt);
  void serve(WorkerProcess& worker, const WorkerCall& call);
  [[nodiscard]] core::WorkerInput execute(const WorkerCall& call);
  void on_fetched(Task& task);
  [[nodiscard]] StartAnswer start_ticket(const StartRequest& request);
  [[nodiscard]] bool gets_ticket(const WorkerProcess& worker) const;
  void offer_ticket(WorkerProcess& worker);
  void disconnect(WorkerProcess& worker);

  // worker_world_keepers.cpp: the same for a keeper.
  void start(KeeperProcess& keeper);
  void stop(KeeperProcess& keeper);
  void kill(KeeperProcess& keeper);
  void begin_reaping(KeeperProcess& keeper);
  void follow_plan(KeeperProcess& keeper);
  void restart_keeper_of(const WorkerProcess& worker);
  [[nodiscard]] KeeperProcess* relay_beside_workers();
  void take_turn(KeeperProcess& keeper);
  void step(KeeperProcess& keeper, core::KeeperInput input);
  void serve(KeeperProcess& keeper);
  [[nodiscard]] core::KeeperInput execute(const core::KeeperAction& call);
  [[nodiscard]] LostBatch find_lost(LostRequest request);
  void check_outage_is_not_blamed(const LostBatch& lost);
  [[nodiscard]] Outcome transmit(const Message& message);
  void queue_ticket(const Message& message);

  Run& run_;
  Choices& choices_ = run_.choices;
  History& history_ = run_.history;
  Scheduler scheduler_{choices_};
  const Deadline no_wait_ = Deadline::after({});
  IdGenerator ids_{run_.clock, run_.random};

  WorkerOptions options_;
  core::WorkerCore::Abilities abilities_;
  Route route_;
  std::size_t workers_ = 1;
  bool keepers_loop_ = true;
  bool workers_reap_ = false;
  Timestamp relay_left_at_{};     // when the relay beside reaping workers has gone away
  std::size_t transactions_ = 0;  // attempts that a handler can begin at once
  unsigned broker_percent_ = 0;   // of jobs
  unsigned serial_percent_ = 0;
  unsigned call_fault_percent_ = 0;
  unsigned handler_fault_percent_ = 0;

  std::shared_ptr<testing::MemoryDatabase> database_;
  std::unique_ptr<JobStore> store_;
  JobChecker checker_;
  milliseconds database_skew_{0};
  bool database_clock_jumped_ = false;
  Instant database_back_at_{};
  std::optional<Outage> outage_;

  std::vector<Actor> actors_;  // the workers first
  std::vector<std::pair<Seq, DeliveryId>> jobs_;
  std::deque<Ticket> queue_;
  std::vector<WorkerCall> late_calls_;  // whose callers have died or given up
  std::size_t starts_ = 0;
  std::uint64_t tags_ = 0;
};

}  // namespace postrider::simulation
