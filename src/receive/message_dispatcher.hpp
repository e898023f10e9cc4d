#pragma once
/// \file
/// Runs received messages on a `JobRunner`, so that every kind of job handler can receive them.

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <postrider/attempt.hpp>
#include <postrider/job_runner.hpp>
#include <postrider/observer.hpp>
#include <postrider/worker.hpp>

#include "base/mutex.hpp"
#include "runtime/receiver/detached_inbox.hpp"

namespace postrider::receive {

struct DispatchOptions {
  std::vector<milliseconds> retry_delays;  ///< the receiver's
  milliseconds timeout{0};
  milliseconds kill_grace{0};  ///< from asking an attempt to stop until it is killed
  milliseconds grace{0};       ///< from a shutdown until running attempts are asked to stop
  /// Called once, from any thread, when the handlers' process can do no more work. Must not block.
  std::function<void()> request_shutdown = {};
  std::vector<std::string> shared_types = {};  ///< these may share a transaction; "*" means all
};

/// Thread safety: after `open`, any thread.
class MessageDispatcher final : public AttemptDesk {
 public:
  /// Ownership: borrows `observer`, which is called from several threads.
  MessageDispatcher(DispatchOptions options, Observer& observer)
      : options_(std::move(options)), observer_(observer) {}
  ~MessageDispatcher() override;
  MessageDispatcher(const MessageDispatcher&) = delete;
  MessageDispatcher& operator=(const MessageDispatcher&) = delete;

  /// Makes the runner. Returns how many threads may call `handle` at once.
  [[nodiscard]] Result<std::size_t> open(const JobRunnerFactory& make_runner);

  /// Runs one attempt. While the handler or the database is unavailable it waits, and uses no
  /// attempt.
  [[nodiscard]] Result<JobOutcome> handle(const Delivery& delivery);

  /// Whether the last attempt found the handler unavailable.
  [[nodiscard]] bool is_unavailable() const { return unavailable_; }

  /// Counts the handlers that were asked to stop, cannot be killed, and still run.
  [[nodiscard]] std::size_t stuck_handlers();

  /// The first call starts the grace period, and the second ends it.
  void shut_down();

  /// Why the dispatcher has requested a shutdown, if it has.
  [[nodiscard]] std::optional<Error> failure();

  /// Only an extension has an effect, because a message has no progress or checkpoint.
  Result<AttemptState> touch(AttemptUpdate update) override;
  void note_starts(const std::vector<StartReport>& reports) override;

 private:
  struct Running {
    Instant deadline;
    std::optional<Instant> kill_at = {};  ///< set once it was asked to stop
    bool timed_out = false;
    bool suspected = false;  ///< its process failed while it ran other messages, too
    bool stuck = false;      ///< it has not stopped and cannot be killed, so it keeps its slot
    std::optional<RunnerReport> report = {};
    bool started = true;
    bool recalled = false;
    /// Each attempt has its own, so that a result wakes only one thread.
    std::unique_ptr<Condition> changed = std::make_unique<Condition>();
  };

  void collect_reports();
  [[nodiscard]] RunnerReport run_attempt(Task task, const Delivery& delivery);
  /// Waits for about a second at most, and stops or kills the attempt when that is due.
  [[nodiscard]] std::optional<RunnerReport> await_report(const DispatchId& id,
                                                         const Delivery& delivery);
  void wait_in_line(const DispatchId& id, Running& attempt, Instant now) POSTRIDER_REQUIRES(mutex_);
  /// Returns false if the receiver is shutting down.
  [[nodiscard]] bool await_database(milliseconds least, const Delivery& delivery);
  void wake_all() POSTRIDER_REQUIRES(mutex_);
  void suspect_all() POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] std::size_t count_stuck() const POSTRIDER_REQUIRES(mutex_);
  void note_stuck(const Delivery& delivery) POSTRIDER_REQUIRES(mutex_);
  /// Whether the receiver is shutting down, which this begins if the handlers can do no more work.
  [[nodiscard]] bool gives_up() POSTRIDER_REQUIRES(mutex_);
  /// Returns false if the receiver is shutting down.
  [[nodiscard]] bool pause(milliseconds duration);
  void note_availability(const RunnerReport& report, const Delivery& delivery);

  const DispatchOptions options_;
  Observer& observer_;
  const std::unique_ptr<Random> random_ = system_random();
  Mutex mutex_;
  Condition changed_;
  IdGenerator ids_ POSTRIDER_GUARDED_BY(mutex_){system_clock(), *random_};
  std::map<DispatchId, Running> running_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<Instant> stop_at_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<Error> failure_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<Instant> silent_since_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<Instant> starved_since_ POSTRIDER_GUARDED_BY(mutex_);
  std::atomic<bool> unavailable_ = false;
  std::atomic<bool> closing_ = false;
  std::unique_ptr<JobRunner> runner_;
  JobRunnerTraits traits_;
  std::thread collector_;
};

}  // namespace postrider::receive
