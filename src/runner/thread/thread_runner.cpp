#include "runner/thread/thread_runner.hpp"

#include <algorithm>
#include <memory>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <stop_token>
#include <string>
#include <system_error>
#include <utility>

#include <postrider/runner/thread.hpp>

#include "base/assert.hpp"

namespace postrider {
namespace {

Error unusable(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "worker", ""};
}

std::string in_one_line(const std::vector<std::string>& faults) {
  std::string line;
  for (const auto& fault : faults)
    line += (line.empty() ? "" : " ") + fault;
  return line;
}

JobOutcome not_started_outcome() {
  auto outcome = JobOutcome::snooze(milliseconds(1));
  outcome.code = job_code::not_started;
  return outcome;
}

}  // namespace

Result<std::unique_ptr<JobRunner>> make_thread_runner(Handlers handlers, std::size_t threads,
                                                      AttemptDesk& desk) {
  POSTRIDER_ASSERT(threads >= 1 && threads <= most_runner_threads);
  if (const auto faults = handlers.validate(); !faults.empty()) {
    return unusable("the handlers cannot be used: " + in_one_line(faults));
  }
  if (handlers.jobs().empty()) {
    return unusable("no handler is bound. Bind one for each job in this worker's queues.");
  }
  return std::unique_ptr<JobRunner>(
      std::make_unique<ThreadRunner>(std::move(handlers), threads, desk));
}

/// The way back to the runner for what may outlive it, such as a `Completion` in an event loop.
class ThreadRunner::Link final : public AttemptDesk {
 public:
  explicit Link(ThreadRunner& runner) : runner_(&runner) {}

  template <class Call>
  void if_open(const Call& call) {
    const std::shared_lock lock(mutex_);
    if (runner_ != nullptr) call(*runner_);
  }
  void close() {
    const std::lock_guard lock(mutex_);
    runner_ = nullptr;
  }
  Result<AttemptState> touch(AttemptUpdate update) override {
    Result<AttemptState> state = AttemptState{.current = false};
    if_open([&](ThreadRunner& runner) { state = runner.desk_.touch(std::move(update)); });
    return state;
  }

 private:
  std::shared_mutex mutex_;
  ThreadRunner* runner_;
};

struct ThreadRunner::Running {
  Running(Task given, std::shared_ptr<Link> back) : task(std::move(given)), link(std::move(back)) {}

  const Task task;
  const std::shared_ptr<Link> link;
  std::stop_source stop;
  Attempt attempt{task, *link, stop.get_token()};
  // The runner's mutex guards these.
  std::optional<Instant> stop_asked_at;
  bool has_connection = false;
  bool is_reserving = false;
};

class ThreadRunner::Turn final : public HandlerTurn {
 public:
  Turn(ThreadRunner& runner, Running& running) : runner_(runner), running_(running) {}

  void wait() override {
    if (!set_reserving(true)) pause();
  }
  bool begin() override {
    if (set_reserving(false) && running_.stop.stop_requested()) {
      set_reserving(true);
      return false;
    }
    report(true);
    return true;
  }
  void pause() override { report(false); }

  /// Returns whether it was set before.
  bool set_reserving(bool is_reserving) {
    const MutexLock lock(runner_.mutex_);
    return std::exchange(running_.is_reserving, is_reserving);
  }

 private:
  void report(bool has_started) {
    if (runner_.reports_starts_)
      runner_.desk_.note_starts({{running_.task.dispatch_id, has_started}});
  }

  ThreadRunner& runner_;
  Running& running_;
};

ThreadRunner::ThreadRunner(Handlers handlers, std::size_t threads, AttemptDesk& desk,
                           PooledJobs pooled)
    : handlers_(std::move(handlers)),
      slots_(threads),
      pooled_(std::move(pooled)),
      desk_(desk),
      link_(std::make_shared<Link>(*this)),
      reports_(threads) {
  threads_.reserve(threads);
  const MutexLock lock(mutex_);
  threads_.emplace_back([this] { run(); });
  rousing_ = true;
}

ThreadRunner::~ThreadRunner() {
  close();
}

JobRunnerTraits ThreadRunner::traits() const {
  JobRunnerTraits traits;
  traits.name = "thread";
  traits.slots = slots_;
  traits.crash_kills_worker = true;
  traits.shares_process = true;
  traits.reports_starts = reports_starts_;
  return traits;
}

Result<void> ThreadRunner::check_job(std::string_view job) const {
  return handlers_.check_job(job);
}

void ThreadRunner::start(Task task) {
  const auto dispatch = task.dispatch_id;
  const bool needs_connection = !pooled_.take_turns && pooled_.names.contains(task.job.job);
  const MutexLock lock(mutex_);
  POSTRIDER_ASSERT(!closing_ && running_.size() < slots_);
  const auto [place, is_new] =
      running_.try_emplace(dispatch, std::make_shared<Running>(std::move(task), link_));
  POSTRIDER_ASSERT(is_new);
  if (needs_connection && connections_ == pooled_.connections) {
    without_connection_.push_back(dispatch);
    return desk_.note_starts({{dispatch, false}});
  }
  place->second->has_connection = needs_connection;
  if (needs_connection) ++connections_;
  waiting_.push_back(dispatch);
  rouse();
}

// One thread after the other: whoever is awake rouses the next while something waits. A handler
// that is done before the next thread is awake takes what that one would have had; to wake a thread
// for each job costs more than an empty handler.
void ThreadRunner::rouse() {
  if (rousing_ || closing_ || waiting_.empty()) return;
  if (idle_ > 0) {
    rousing_ = true;
    started_.notify_one();
  } else if (threads_.size() < running_.size()) {
    try {
      threads_.emplace_back([this] { run(); });
      rousing_ = true;
    } catch (const std::system_error&) {  // The attempt waits for one of the existing threads.
    }
  }
}

void ThreadRunner::request_stop(const DispatchId& dispatch) {
  recall(dispatch);
  std::optional<std::stop_source> stop;
  {
    const MutexLock lock(mutex_);
    const auto found = running_.find(dispatch);
    if (found == running_.end()) return;
    auto& running = *found->second;
    if (!running.stop_asked_at) running.stop_asked_at = system_clock().steady();
    stop = running.stop;
  }
  stop->request_stop();  // runs the handler's own stop callbacks, so without the lock
}

void ThreadRunner::kill(const DispatchId& /*dispatch*/) {}

std::vector<RunnerReport> ThreadRunner::poll(Deadline deadline) {
  return reports_.pop_all(deadline.remaining());
}

void ThreadRunner::wake() noexcept {
  reports_.interrupt();
}

void ThreadRunner::close() {
  std::vector<std::stop_source> stops;
  {
    const MutexLock lock(mutex_);
    closing_ = true;
    for (const auto& [dispatch, running] : running_)
      stops.push_back(running->stop);
    started_.notify_all();
  }
  for (auto& stop : stops)
    stop.request_stop();
  for (auto& thread : threads_)
    if (thread.joinable()) thread.join();
  link_->close();
}

void ThreadRunner::recall(const DispatchId& dispatch) {
  {
    const MutexLock lock(mutex_);
    const auto found = running_.find(dispatch);
    // No handler has a callback on this token yet.
    if (found != running_.end() && found->second->is_reserving) found->second->stop.request_stop();
    if (std::erase(without_connection_, dispatch) == 0) return;
  }
  end(dispatch, not_started_outcome());
}

std::function<bool()> ThreadRunner::stuck_probe(WorkerOptions options) const {
  return [link = link_, worker = std::move(options)] {
    bool stuck = false;
    link->if_open([&](ThreadRunner& runner) { stuck = runner.is_stuck(worker); });
    return stuck;
  };
}

bool ThreadRunner::is_stuck(const WorkerOptions& options) {
  const auto overdue_since = system_clock().steady() - options.kill_grace;
  std::multiset<std::string_view> queues;
  const MutexLock lock(mutex_);
  for (const auto& [dispatch, running] : running_) {
    if (running->stop_asked_at.value_or(Instant::max()) > overdue_since) continue;
    queues.insert(running->task.job.queue);
  }
  return queues.size() == slots_ ||
         std::ranges::any_of(options.queues, [&](const QueueShare& each) {
           return each.concurrency > 0 && queues.count(each.queue) >= each.concurrency;
         });
}

void ThreadRunner::run() {
  {
    const MutexLock lock(mutex_);
    rousing_ = false;
  }
  while (const auto running = next()) {
    HandlerScope scope(running->stop.get_token(), running->attempt.store());
    if (pooled_.reserve && pooled_.names.contains(running->task.job.job)) {
      end(running->task.dispatch_id, run_pooled(*running, scope));
      continue;
    }
    if (reports_starts_) desk_.note_starts({{running->task.dispatch_id, true}});
    handlers_.start(running->task, running->attempt, [running](JobOutcome outcome) {
      running->link->if_open(
          [&](ThreadRunner& runner) { runner.end(running->task.dispatch_id, std::move(outcome)); });
    });
  }
}

JobOutcome ThreadRunner::run_pooled(Running& running, HandlerScope& scope) {
  Turn turn(*this, running);
  if (pooled_.take_turns) {
    scope.turn = &turn;
    auto outcome = handlers_.run(running.task, running.attempt);
    scope.turn = nullptr;
    return turn.set_reserving(false) ? not_started_outcome() : outcome;
  }
  const auto connection = pooled_.reserve([&turn] { turn.wait(); });
  if (!connection || !turn.begin()) return not_started_outcome();
  return handlers_.run(running.task, running.attempt);
}

std::shared_ptr<ThreadRunner::Running> ThreadRunner::next() {
  const MutexLock lock(mutex_);
  while (waiting_.empty() && !closing_) {
    ++idle_;
    started_.wait(mutex_);
    --idle_;
    rousing_ = false;
  }
  if (waiting_.empty() || closing_) return nullptr;
  auto next = running_.at(waiting_.front());
  waiting_.pop_front();
  rouse();
  return next;
}

// The slot is free before anybody can hear of it.
void ThreadRunner::end(DispatchId dispatch, JobOutcome outcome) {
  std::vector<RunnerReport> reports;
  reports.push_back({dispatch, std::move(outcome)});
  {
    const MutexLock lock(mutex_);
    const bool had_connection = running_.extract(dispatch).mapped()->has_connection;
    if (had_connection && without_connection_.empty()) {
      --connections_;
    } else if (had_connection) {
      waiting_.push_back(without_connection_.front());
      without_connection_.pop_front();
      running_.at(waiting_.back())->has_connection = true;
      rouse();
    }
  }
  reports_.push(std::move(reports));
}

}  // namespace postrider
