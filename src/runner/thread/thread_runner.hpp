#pragma once
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <postrider/attempt.hpp>
#include <postrider/handlers.hpp>
#include <postrider/job_runner.hpp>
#include <postrider/worker_values.hpp>

#include "base/bounded_queue.hpp"
#include "base/mutex.hpp"
#include "runner/thread/handler_scope.hpp"

namespace postrider {

/// Jobs that each hold one of a few connections. Waiting for it uses no timeout and no attempt.
struct PooledJobs {
  std::set<std::string> names;
  std::size_t connections = 0;
  /// Other jobs may hold connections for a while too. This waits for one on the handler's thread,
  /// and calls its argument before it does. It returns nothing if the job was asked to stop.
  std::function<std::shared_ptr<void>(const std::function<void()>&)> reserve = {};
  /// The jobs start without a connection, and wait for it with the turn of their `HandlerScope`.
  bool take_turns = false;
};

/// A pool of threads, each of which runs one attempt after the other. It grows on demand.
class ThreadRunner final : public JobRunner {
 public:
  /// Requires: at least one thread. Ownership: borrows the desk.
  ThreadRunner(Handlers handlers, std::size_t threads, AttemptDesk& desk, PooledJobs pooled = {});
  ~ThreadRunner() override;

  [[nodiscard]] JobRunnerTraits traits() const override;
  [[nodiscard]] Result<void> check_job(std::string_view job) const override;
  void start(Task task) override;
  void request_stop(const DispatchId& dispatch) override;
  void kill(const DispatchId& dispatch) override;
  [[nodiscard]] std::vector<RunnerReport> poll(Deadline deadline) override;
  void wake() noexcept override;
  void close() override;
  void recall(const DispatchId& dispatch) override;

  /// The function tells whether attempts that ignore the request to stop hold all slots, all
  /// connections, or the limit of a queue. It may outlive the runner.
  [[nodiscard]] std::function<bool()> stuck_probe(WorkerOptions options) const;

 private:
  class Link;
  class Turn;
  struct Running;

  void run();
  // Waits for the next attempt; null when the runner closes.
  [[nodiscard]] std::shared_ptr<Running> next();
  [[nodiscard]] bool is_stuck(const WorkerOptions& options);
  void end(DispatchId dispatch, JobOutcome outcome);
  void rouse() POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] JobOutcome run_pooled(Running& running, HandlerScope& scope);

  const Handlers handlers_;
  const std::size_t slots_;
  const PooledJobs pooled_;
  const bool reports_starts_ =
      !pooled_.names.empty() && (pooled_.take_turns || pooled_.connections < slots_);
  AttemptDesk& desk_;
  const std::shared_ptr<Link> link_;
  Mutex mutex_;
  Condition started_;
  // Started and not ended.
  std::map<DispatchId, std::shared_ptr<Running>> running_ POSTRIDER_GUARDED_BY(mutex_);
  std::deque<DispatchId> without_connection_ POSTRIDER_GUARDED_BY(mutex_);
  std::size_t connections_ POSTRIDER_GUARDED_BY(mutex_) = 0;     // in use
  std::deque<DispatchId> waiting_ POSTRIDER_GUARDED_BY(mutex_);  // for a thread, oldest first
  std::size_t idle_ POSTRIDER_GUARDED_BY(mutex_) = 0;            // threads that wait
  bool rousing_ POSTRIDER_GUARDED_BY(mutex_) = false;  // one of them, which is not awake yet
  bool closing_ POSTRIDER_GUARDED_BY(mutex_) = false;
  BoundedQueue<RunnerReport> reports_;
  std::vector<std::thread> threads_;  // It grows under the lock, and only until `closing_`.
};

}  // namespace postrider
