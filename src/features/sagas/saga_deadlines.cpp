#include "features/sagas/saga_deadlines.hpp"

#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/mutex.hpp"
#include "cli/session.hpp"
#include "observe/forwarding_runner.hpp"
#include "saga/code_journal.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

constexpr int deadline_timer = -1;
/// It bounds each transaction, and how long the connection stays open after the last one.
constexpr milliseconds deadline_store_timeout{5000};

struct DeadlineJob {
  DispatchId dispatch_id;
  std::string saga_id;
  int snoozes = 0;
};

std::optional<DeadlineJob> as_deadline_job(const Task& task) {
  if (!task.job.job.starts_with("saga.") || !task.event || task.event->type != task.job.job)
    return std::nullopt;
  auto payload = nlohmann::json::parse(task.event->payload, nullptr, false);
  if (!payload.is_object() || payload["timer"] != deadline_timer || !payload["id"].is_string())
    return std::nullopt;
  return DeadlineJob{task.dispatch_id, payload["id"].get<std::string>(), task.job.snoozes};
}

/// Each job has a worker slot, which bounds both queues.
class SagaDeadlines final : public service::Service {
 public:
  explicit SagaDeadlines(const Session& session) : Service("saga_deadlines"), session_(session) {}

  /// Sets the runner that is woken when a job has ended. It can be null.
  void report_to(JobRunner* runner) {
    const MutexLock lock(mutex_);
    runner_ = runner;
  }

  void add(DeadlineJob job) {
    const MutexLock lock(mutex_);
    waiting_.push_back(std::move(job));
    wake();
  }

  std::vector<RunnerReport> take_reports() {
    const MutexLock lock(mutex_);
    return std::exchange(reports_, {});
  }

  Result<service::Next> step(const service::Context& context) override {
    const auto job = next_job();
    if (!job) {
      database_.reset();
      return service::Next::when_woken();
    }
    auto outcome = run(*job, context.clock);
    const MutexLock lock(mutex_);
    reports_.push_back({job->dispatch_id, std::move(outcome)});
    if (runner_ != nullptr) runner_->wake();
    return waiting_.empty() ? service::Next::at(context.now() + deadline_store_timeout)
                            : service::Next::at_once();
  }

 private:
  std::optional<DeadlineJob> next_job() {
    const MutexLock lock(mutex_);
    if (waiting_.empty()) return std::nullopt;
    auto job = std::move(waiting_.front());
    waiting_.pop_front();
    return job;
  }

  JobOutcome run(const DeadlineJob& job, const Clock& clock) {
    if (!database_) database_ = session_.backend().saga_store();
    const auto is_done =
        transact(*database_, Deadline::after(deadline_store_timeout), [&](Tables& open) {
          const SagaTransaction transaction(open.session());
          saga_sql::SagaTables tables(transaction, clock);
          return saga_sql::CodeJournal(tables).pass_deadline(job.saga_id);
        });
    if (is_done)
      return *is_done ? JobOutcome::done()
                      : JobOutcome::snooze(milliseconds(1000) * (job.snoozes + 1));
    const auto& error = is_done.error();
    return JobOutcome::retry("saga_deadline_failed",
                             error.code == ErrorCode::permission_denied
                                 ? "The worker may not apply a saga's deadline. Grant its "
                                   "database user the roles jobs and saga."
                                 : error.message);
  }

  const Session& session_;
  std::unique_ptr<Database> database_;
  Mutex mutex_;
  JobRunner* runner_ POSTRIDER_GUARDED_BY(mutex_) = nullptr;
  std::deque<DeadlineJob> waiting_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<RunnerReport> reports_ POSTRIDER_GUARDED_BY(mutex_);
};

class DeadlineRunner final : public observe::ForwardingRunner {
 public:
  DeadlineRunner(std::unique_ptr<JobRunner> runner, std::shared_ptr<SagaDeadlines> deadlines)
      : ForwardingRunner(std::move(runner)), deadlines_(std::move(deadlines)) {
    deadlines_->report_to(&inner());
  }
  ~DeadlineRunner() override { deadlines_->report_to(nullptr); }
  DeadlineRunner(const DeadlineRunner&) = delete;
  DeadlineRunner& operator=(const DeadlineRunner&) = delete;

  void start(Task task) override {
    if (auto job = as_deadline_job(task)) return deadlines_->add(std::move(*job));
    inner().start(std::move(task));
  }

  std::vector<RunnerReport> poll(Deadline deadline) override {
    auto reports = inner().poll(deadline);
    for (auto& report : deadlines_->take_reports())
      reports.push_back(std::move(report));
    return reports;
  }

 private:
  const std::shared_ptr<SagaDeadlines> deadlines_;
};

}  // namespace

std::shared_ptr<service::Service> divert_saga_deadlines(JobRunnerFactory& runner,
                                                        const Session& session) {
  auto deadlines = std::make_shared<SagaDeadlines>(session);
  runner = [inner = runner, deadlines](AttemptDesk& desk) {
    auto made = inner(desk);
    if (made) *made = std::make_unique<DeadlineRunner>(std::move(*made), deadlines);
    return made;
  };
  return deadlines;
}

}  // namespace postrider::cli
