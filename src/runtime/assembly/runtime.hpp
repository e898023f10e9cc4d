#pragma once
/// \file
/// Runs the background work of one database: a relay, a worker and a receiver in any combination,
/// with the services that each needs. `App` and the daemons of the program are built on it.

#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <postrider/receiver.hpp>
#include <postrider/worker.hpp>
#include <stop_token>
#include <string>
#include "core/housekeeping/housekeeping_plan.hpp"
#include "engine/job_scheduler.hpp"
#include "engine/shared_runner.hpp"
#include "observe/metered.hpp"
#include "observe/sampler.hpp"
#include "runtime/assembly/assembled_relay.hpp"
#include "runtime/receiver/detached_inbox.hpp"
#include "runtime/subscribers/declarations.hpp"
#include "runtime/subscribers/subscriber_jobs.hpp"

namespace postrider::engine {
class WorkerEngine;
}

namespace postrider::runtime {

/// Blocks until `stop` is requested.
void wait_for_stop(const std::stop_token& stop);
/// Returns the value of `Task::store`.
[[nodiscard]] std::shared_ptr<const TaskStore> task_store_of(const Session& session);
/// Returns a text that is equal for the stores of one database server.
[[nodiscard]] std::string server_of(const Session& session);

/// What outlives a runtime, and what several runtimes of a process may share.
struct Monitoring {
  observe::Log& log;
  observe::Metrics& metrics;
  observe::Health& health;
};

struct ReceiverParts {
  ReceiverOptions options;
  std::unique_ptr<Consumer> consumer;
  std::function<receive::DeliveryHandler()> make_handler;
  std::function<bool()> is_handler_down = [] { return false; };
  /// Counts the handlers that still run after their timeout.
  std::function<std::size_t()> overdue_handlers = [] { return std::size_t{0}; };
};

struct RunReport {
  LoopReport relay;
  WorkerReport worker;
  ReceiverCounts receiver;
};

/// Add each part at most once, and then call `start` and `run`. The destructor closes the engines,
/// then stops the services that record their results, and last the exporters.
///
/// Ownership: borrows `session` and `monitoring`.
/// Thread safety: `request_stop` from any thread once the parts are added; the rest from one.
class Runtime {
 public:
  /// Requires: the settings have passed `check_telemetry`.
  Runtime(const Session& session, const Monitoring& monitoring);
  ~Runtime();
  Runtime(const Runtime&) = delete;
  Runtime& operator=(const Runtime&) = delete;

  /// A relay without routes takes no lease, so events wait for a relay that has routes.
  /// Ownership: borrows `sampler`.
  void add_relay(RelayStore store, Destinations destinations, observe::Sampler& sampler);
  /// Returns how many jobs the runner runs at once. The runner may fork, because no thread of this
  /// object has started yet. Errors: those of the runner and of the declared schedules.
  /// With `share`, the runner is that share's.
  [[nodiscard]] Result<std::size_t> add_worker(
      const JobRunnerFactory& runner, WorkerOptions options, const TaskSourceFactory& source,
      std::shared_ptr<engine::SharedRunner::Share> share = {});
  /// Feeds the worker's subscribers. With `may_read`, it reads the outbox while no relay runs.
  /// Requires: the worker and the relay have been added. Errors: only those of an operator.
  [[nodiscard]] Result<void> add_handlers(const Declarations& declared, bool may_read);
  void add_receiver(ReceiverParts parts);
  void add_service(std::shared_ptr<service::Service> service);
  /// Leaves the housekeeping to another runtime of this process, which has the relay.
  void leave_housekeeping() { keeps_house_ = false; }

  /// Starts the services. Errors: `limit_exceeded` if there are no threads for them.
  [[nodiscard]] Result<void> start();
  /// Runs until `request_stop`, or until one part fails, which stops the others.
  [[nodiscard]] Result<void> run();
  /// A second call ends the grace period of running jobs.
  void request_stop() noexcept;
  /// The same, but it does nothing once a stop has begun.
  void begin_stop() noexcept;
  /// Releases the relay's leases.
  Result<void> close();

  [[nodiscard]] Observer& observer() { return observer_; }
  [[nodiscard]] engine::JobScheduler& scheduler() { return *scheduler_; }
  /// Requires: `run` has returned.
  [[nodiscard]] const RunReport& report() const { return report_; }

 private:
  [[nodiscard]] core::ProcessKind kind() const;
  /// Returns the name under which operators see this process's failures.
  [[nodiscard]] std::string process_name() const;
  void add_housekeeping();
  void witness_first_job();
  Result<void> run_relay();
  Result<void> run_subscribers();
  Result<void> run_worker();
  Result<void> run_receiver();
  Result<void> await_stop();
  void stop_engines() noexcept;

  const Session& session_;
  std::atomic<milliseconds> dead_after_{milliseconds(0)};  // the longest of all processes
  const Monitoring monitoring_;
  Telemetry telemetry_;
  observe::MeteredObserver observer_;
  const std::shared_ptr<engine::JobScheduler> scheduler_;
  bool keeps_house_ = true;
  bool reads_for_subscribers_ = false;
  std::future<void> first_look_;  ///< It is valid if a subscriber is to replace a job route.
  std::vector<QueueShare> queues_;
  JobDefinitions definitions_;
  SubscriberJobs subscriber_jobs_{session_};
  std::shared_ptr<service::Service> diverted_jobs_;
  std::shared_ptr<service::Service> loss_watch_;
  std::atomic<bool> has_had_job_{false};
  std::optional<Session> subscriber_session_;
  std::stop_source stop_;
  RunReport report_;
  service::Services services_;  ///< those that have not been started
  std::optional<service::Runner> runner_;
  std::optional<AssembledRelay> relay_;
  std::optional<AssembledRelay> subscribers_;
  const std::unique_ptr<Random> worker_random_ = system_random();
  std::unique_ptr<engine::WorkerEngine> worker_;
  std::optional<ReceiverParts> receiver_;
};

}  // namespace postrider::runtime
