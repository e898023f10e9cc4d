#pragma once
/// \file
/// The coordinator: the only caller of a worker's core and of its observer.

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/waker.hpp>
#include <postrider/worker.hpp>

#include "core/worker/worker_core.hpp"
#include "engine/attempt_desk.hpp"
#include "engine/call_lane.hpp"
#include "engine/runner_lane.hpp"
#include "engine/shared_runner.hpp"
#include "engine/ticket_lanes.hpp"
#include "engine/wait_lane.hpp"
#include "engine/worker_identity.hpp"

namespace postrider::engine {

class WorkerEngine {
 public:
  using WakerFactory = std::function<std::shared_ptr<Waker>(std::vector<std::string> queues)>;

  /// Tasks name `store` as theirs. With `share`, the runner is that share's, there is no source,
  /// and only `waker` ends a pause, because waiting in each store would cost it a connection.
  WorkerEngine(const JobStoreFactory& stores, const JobRunnerFactory& runner, WorkerOptions options,
               const Clock& clock, Random& random, Observer& observer,
               const TaskSourceFactory& source, std::shared_ptr<const TaskStore> store = {},
               std::shared_ptr<SharedRunner::Share> share = {}, const WakerFactory& waker = {});
  ~WorkerEngine();
  WorkerEngine(const WorkerEngine&) = delete;
  WorkerEngine& operator=(const WorkerEngine&) = delete;

  /// Call it before `run`.
  void declare_subscribers(std::vector<core::DeclaredSubscriber> subscribers) {
    subscribers_ = std::move(subscribers);
  }
  /// Returns the paused routes, or nothing if it cannot tell. It is called after a heartbeat. A
  /// copy is called on another thread, after the fetch that brings the first job of a subscriber.
  using PauseReader = std::function<std::optional<std::vector<std::string>>()>;
  /// Call it before `run`.
  void read_pauses_with(PauseReader reader) {
    unused_pause_reader_ = reader;
    read_pauses_ = std::move(reader);
  }
  Result<WorkerReport> run();
  void request_stop() noexcept;
  void close();

 private:
  // What blocks, each on another thread; there while the worker runs.
  struct Lanes {
    Lanes(JobRunner& runner, RunnerReports& reports, service::Threading threading);
    CallLane<core::WorkerInput> takes;
    std::optional<CallLane<core::WorkerInput>> records;  // else they take turns with the takes
    CallLane<core::WorkerInput> beats;
    std::optional<WaitLane> wait;        // with a queue to wait for
    std::optional<TicketLanes> tickets;  // with a source
    RunnerLane runner;
  };

  [[nodiscard]] std::optional<Error> fault() const;
  Result<void> prepare();
  Result<void> greet_database();
  Result<void> declare_dead_predecessors();
  Result<WorkerReport> work();
  void open_lanes();
  void await_inputs(milliseconds patience);
  void add_answers(std::vector<core::WorkerInput>& inputs);
  void add_stops(std::vector<core::WorkerInput>& inputs);
  void take_step(std::vector<core::WorkerInput> inputs);
  void execute(core::worker_action::Take& take);
  void execute(core::worker_action::Record& record);
  void execute(core::worker_action::Beat& beat);
  void execute(core::worker_action::Start& start);
  void execute(core::worker_action::RequestStop& stop);
  void execute(core::worker_action::Recall& recall);
  void execute(core::worker_action::Kill& kill);
  void execute(core::worker_action::Notify& notify);
  void execute(core::worker_action::Done& done);
  /// Everything else is about tickets.
  template <class Action>
  void execute(Action& action) {
    lanes_->tickets.value().execute(action);
  }
  [[nodiscard]] JobRunner& runner() const { return **runner_; }
  [[nodiscard]] WorkerInfo info_of_start();
  [[nodiscard]] milliseconds patience() const;
  [[nodiscard]] Deadline store_deadline() const;
  void note_store_failed(const Error& error, milliseconds wait);
  void note_store_recovered();

  const WorkerOptions options_;
  const Clock& clock_;
  Random& random_;
  Observer& observer_;
  const std::shared_ptr<const TaskStore> task_store_;
  const std::shared_ptr<SharedRunner::Share> share_;
  const std::shared_ptr<Waker> waker_;  // It may be null.
  const HostIdentity host_;
  IdGenerator ids_;
  const std::unique_ptr<JobStore> store_;
  const std::unique_ptr<JobStore> record_store_;  // where a take does not lock out a record
  const std::unique_ptr<JobStore> beat_store_;
  const std::unique_ptr<JobStore> wait_store_;
  const std::unique_ptr<TaskSource> source_;     // may be none
  const std::unique_ptr<JobStore> start_store_;  // with a source
  RunnerReports reports_;
  StoreDesk desk_;
  const Result<std::unique_ptr<JobRunner>> runner_;

  std::vector<core::DeclaredSubscriber> subscribers_;
  PauseReader read_pauses_;
  PauseReader unused_pause_reader_;  // It is only copied, because a reader has state.
  OwnStart own_start_;
  std::optional<core::WorkerCore> core_;  // from here on: while it works
  std::optional<Lanes> lanes_;
  std::optional<core::worker_action::Done> done_;
  std::optional<Instant> wake_at_;  // as the core has said after its last step
  std::atomic<int> stops_asked_ = 0;
  std::atomic<bool> is_woken_ = false;
  int stops_told_ = 0;
  bool responsive_ = true;  // what the core was last told
  bool ran_ = false;
};

}  // namespace postrider::engine
