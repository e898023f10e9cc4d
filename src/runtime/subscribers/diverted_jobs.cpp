#include "runtime/subscribers/diverted_jobs.hpp"

#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "base/mutex.hpp"
#include "observe/forwarding_runner.hpp"

namespace postrider::runtime {
namespace {

/// Each job has a worker slot, which bounds both queues.
class DivertedJobs final : public service::Service {
 public:
  explicit DivertedJobs(const std::string& service_name) : Service(service_name) {}

  /// Sets the runner that is woken when a job has ended. It can be null.
  void report_to(JobRunner* runner) {
    const MutexLock lock(mutex_);
    runner_ = runner;
  }

  void add(const DispatchId& dispatch, DivertedJob job) {
    const MutexLock lock(mutex_);
    waiting_.push_back({dispatch, std::move(job)});
    wake();
  }

  std::vector<RunnerReport> take_reports() {
    const MutexLock lock(mutex_);
    return std::exchange(reports_, {});
  }

  Result<service::Next> step(const service::Context& /*context*/) override {
    const auto job = next_job();
    if (!job) return service::Next::when_woken();
    auto outcome = job->run();
    const MutexLock lock(mutex_);
    reports_.push_back({job->dispatch, std::move(outcome)});
    if (runner_ != nullptr) runner_->wake();
    return service::Next::at_once();
  }

 private:
  struct Waiting {
    DispatchId dispatch;
    DivertedJob run;
  };

  std::optional<Waiting> next_job() {
    const MutexLock lock(mutex_);
    if (waiting_.empty()) return std::nullopt;
    auto job = std::move(waiting_.front());
    waiting_.pop_front();
    return job;
  }

  Mutex mutex_;
  JobRunner* runner_ POSTRIDER_GUARDED_BY(mutex_) = nullptr;
  std::deque<Waiting> waiting_ POSTRIDER_GUARDED_BY(mutex_);
  std::vector<RunnerReport> reports_ POSTRIDER_GUARDED_BY(mutex_);
};

class DivertingRunner final : public observe::ForwardingRunner {
 public:
  DivertingRunner(std::unique_ptr<JobRunner> runner, std::shared_ptr<DivertedJobs> jobs,
                  JobDiversion divert)
      : ForwardingRunner(std::move(runner)), jobs_(std::move(jobs)), divert_(std::move(divert)) {
    jobs_->report_to(&inner());
  }
  ~DivertingRunner() override { jobs_->report_to(nullptr); }
  DivertingRunner(const DivertingRunner&) = delete;
  DivertingRunner& operator=(const DivertingRunner&) = delete;

  void start(Task task) override {
    if (auto job = divert_(task)) return jobs_->add(task.dispatch_id, std::move(job));
    inner().start(std::move(task));
  }

  std::vector<RunnerReport> poll(Deadline deadline) override {
    auto reports = inner().poll(deadline);
    for (auto& report : jobs_->take_reports())
      reports.push_back(std::move(report));
    return reports;
  }

 private:
  const std::shared_ptr<DivertedJobs> jobs_;
  const JobDiversion divert_;
};

}  // namespace

std::shared_ptr<service::Service> divert_jobs(JobRunnerFactory& runner,
                                              const std::string& service_name,
                                              JobDiversion divert) {
  auto jobs = std::make_shared<DivertedJobs>(service_name);
  runner = [inner = runner, jobs, divert = std::move(divert)](AttemptDesk& desk) {
    auto made = inner(desk);
    if (made) *made = std::make_unique<DivertingRunner>(std::move(*made), jobs, divert);
    return made;
  };
  return jobs;
}

}  // namespace postrider::runtime
