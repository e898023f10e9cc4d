#include "runtime/subscribers/defined_options.hpp"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "tables/job_writing.hpp"
#include "tables/tables.hpp"
#include "values/forwarding_job_store.hpp"
#include "values/job_hooks.hpp"

namespace postrider::runtime {
namespace {

/// Returns whether the task has changed.
bool apply_definition(const EnqueueRequest& defined, Task& task) {
  static const auto default_delays = default_retry_delays();
  static const JobPolicy defaults;
  auto& job = task.job;
  bool has_changed = false;
  const auto fill = [&](auto& value, const auto& default_value, const auto& defined_value) {
    if (value != default_value || value == defined_value) return;
    value = defined_value;
    has_changed = true;
  };
  const auto& policy = defined.policy;
  const auto timeout = job.timeout;
  // If the job has failed more often than its definition allows, this is its last attempt.
  auto delays = defined.retry_delays;
  const auto failures = std::min<std::ptrdiff_t>(job.attempts, std::ssize(default_delays));
  if (failures > std::ssize(delays))
    delays.assign(default_delays.begin(), default_delays.begin() + failures);
  fill(job.retry_delays, default_delays, delays);
  fill(job.timeout, JobPolicy::default_timeout, defined.timeout);
  fill(job.timeout_limit, defaults.timeout_limit, std::max(policy.timeout_limit, job.timeout));
  job.timeout = std::min(job.timeout, job.timeout_limit);
  task.until_timeout += job.timeout - timeout;
  // A route's default is `fail`, which a definition without these two options must not change.
  if (job.max_deaths == defaults.max_deaths &&
      (policy.max_deaths != job.max_deaths || policy.on_worker_death == OnWorkerDeath::fail)) {
    fill(job.on_worker_death, job.on_worker_death, policy.on_worker_death);
    fill(job.max_deaths, defaults.max_deaths, policy.max_deaths);
  }
  if (job.hooks || policy.hooks.empty() || !task.event) return has_changed;
  job.hooks = hook_context(policy.hooks, *task.event);
  return has_changed || job.hooks != nullptr;
}

class DefiningJobStore final : public ForwardingJobStore {
 public:
  DefiningJobStore(std::unique_ptr<JobStore> store, const JobDefinitions& definitions)
      : ForwardingJobStore(std::move(store)), definitions_(definitions) {}

  Result<TaskBatch> take(const TakeRequest& request, Deadline deadline) override {
    auto batch = inner().take(request, deadline);
    if (batch) POSTRIDER_TRY(define(batch->tasks, deadline));
    return batch;
  }

  Result<StartAnswer> start(const StartRequest& request, Deadline deadline) override {
    auto answer = inner().start(request, deadline);
    if (!answer) return answer;
    if (auto& task = answer->task) POSTRIDER_TRY(define({&*task, 1}, deadline));
    return answer;
  }

 private:
  /// After an error, the worker finds the jobs as it does after a lost answer.
  Result<void> define(std::span<Task> tasks, Deadline deadline) {
    std::vector<const Task*> changed;
    for (auto& task : tasks) {
      const auto found = definitions_.find(task.job.job);
      if (found != definitions_.end() && apply_definition(found->second, task))
        changed.push_back(&task);
    }
    if (changed.empty()) return {};
    if (!database_) {
      const auto open = inner().transactions();
      if (!open) return {};
      database_ = open();
    }
    return transact(*database_, deadline, [&](Tables& open) -> Result<void> {
      for (const auto* task : changed)
        POSTRIDER_TRY(tables::write_options(open, *task));
      return {};
    });
  }

  const JobDefinitions& definitions_;
  std::unique_ptr<Database> database_;
};

}  // namespace

std::unique_ptr<JobStore> with_defined_options(std::unique_ptr<JobStore> store,
                                               const JobDefinitions& definitions) {
  return std::make_unique<DefiningJobStore>(std::move(store), definitions);
}

}  // namespace postrider::runtime
