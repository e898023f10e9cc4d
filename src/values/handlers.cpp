#include <postrider/handlers.hpp>

#include <cxxabi.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <memory>
#include <new>
#include <string>
#include <typeinfo>

#include <postrider/job_operations.hpp>
#include <postrider/trace_scope.hpp>

#include "base/mutex.hpp"
#include "values/job_check.hpp"
#include "values/rename_check.hpp"

namespace postrider {
namespace {

// Short enough for the text to need no memory of its own, which there may be none of.
JobOutcome out_of_memory() {
  JobOutcome outcome;
  outcome.kind = JobOutcome::Kind::fail;
  outcome.code = job_code::handler_error;
  outcome.detail = "std::bad_alloc";
  return outcome;
}

JobOutcome failed_with(const std::type_info* type) {
  return JobOutcome::fail(job_code::handler_error,
                          type == nullptr ? std::string() : readable_name(type->name()));
}

JobOutcome no_handler_here() {
  auto outcome = JobOutcome::snooze(Handlers::no_handler_delay);
  outcome.code = job_code::no_handler;
  outcome.detail = "this worker has no handler for the job";
  return outcome;
}

JobOutcome unreadable(const Task& task) {
  return JobOutcome::fail(job_code::undecodable,
                          task.malformed.empty() ? "the event is missing" : task.malformed);
}

bool has_route_for(const std::vector<Route>& routes, const std::string& job) {
  return std::any_of(routes.begin(), routes.end(),
                     [&](const Route& route) { return route.job && route.job->job == job; });
}

JobOutcome judge_thrown(const Handlers::Classifier& classifier, const std::exception_ptr& thrown) {
  if (!classifier) return job_outcome_of(thrown);
  try {
    if (auto outcome = classifier(thrown)) return *std::move(outcome);
  } catch (...) {  // a classifier that rethrows what it does not know
  }
  return job_outcome_of(thrown);
}

}  // namespace

class Completion::Shared {
 public:
  Shared(Report report, Handlers::Classifier classifier, const Attempt& attempt,
         std::stop_token stop)
      : report_(std::move(report)),
        classifier_(std::move(classifier)),
        attempt_(attempt),
        stop_(std::move(stop)) {}
  ~Shared() {
    if (has_outcome_) return;
    finish(stop_.stop_requested()
               ? JobOutcome::cancelled()
               : JobOutcome::retry("completion_dropped",
                                   "the handler's Completion was destroyed without a result"));
  }

  void finish(std::optional<JobOutcome> outcome) {
    if (has_outcome_.exchange(true)) return;
    outcome_ = outcome ? *std::move(outcome)
                       : handler_parts::unless_stopped<void>(attempt_, JobOutcome::done());
    arrive();
  }
  void fail(const std::exception_ptr& thrown) {
    auto outcome = judge_thrown(classifier_, thrown);
    const bool obeys_stop = stop_.stop_requested() && outcome.code == job_code::handler_error;
    finish(obeys_stop ? JobOutcome::cancelled() : std::move(outcome));
  }
  /// The attempt ends when it has a result and its handler has returned, in either order.
  void arrive() {
    if (++arrivals_ == 2) report_(std::move(outcome_));
  }
  void keep(std::shared_ptr<const void> object) {
    const MutexLock lock(mutex_);
    kept_.push_back(std::move(object));
  }

 private:
  const Report report_;
  const Handlers::Classifier classifier_;
  const Attempt& attempt_;  ///< It may be gone after the report.
  const std::stop_token stop_;
  std::atomic<bool> has_outcome_ = false;
  std::atomic<int> arrivals_ = 0;
  JobOutcome outcome_;
  Mutex mutex_;
  std::vector<std::shared_ptr<const void>> kept_ POSTRIDER_GUARDED_BY(mutex_);
};

void Completion::operator()(JobOutcome outcome) const {
  shared_->finish(std::move(outcome));
}

void Completion::operator()(const std::exception_ptr& thrown, JobOutcome outcome) const {
  thrown ? shared_->fail(thrown) : shared_->finish(std::move(outcome));
}

void Completion::operator()() const {
  shared_->finish(std::nullopt);
}

void Completion::operator()(const std::exception_ptr& thrown) const {
  thrown ? shared_->fail(thrown) : shared_->finish(std::nullopt);
}

void Completion::keep(std::shared_ptr<const void> object) const {
  shared_->keep(std::move(object));
}

// The one place where something thrown by a handler becomes an outcome.
JobOutcome job_outcome_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const RetryableError& error) {
    return error.delay() ? JobOutcome::retry_in(*error.delay(), error.code())
                         : JobOutcome::retry(error.code());
  } catch (const Exception& failure) {
    return job_outcome_of(Result<void>(failure.error()));
  } catch (const std::bad_alloc&) {
    return out_of_memory();
  } catch (const std::exception& error) {
    auto outcome = failed_with(&typeid(error));
    outcome.error = ErrorText::of(outcome.detail, error.what());
    return outcome;
  } catch (...) {
    return failed_with(abi::__cxa_current_exception_type());
  }
}

JobOutcome job_outcome_of(const Result<void>& result) {
  if (result) return JobOutcome::done();
  const auto& error = result.error();
  const bool may_succeed =
      error.disposition == Disposition::retry || error.disposition == Disposition::in_doubt;
  return may_succeed ? JobOutcome::retry(to_string(error.code), error.message)
                     : JobOutcome::fail(to_string(error.code), error.message);
}

JobOutcome handler_parts::undecodable(const Error& error) {
  auto outcome =
      JobOutcome::retry_in(Handlers::no_handler_delay, job_code::invalid_payload, error.message);
  outcome.kind = JobOutcome::Kind::snooze;
  return outcome;
}

JobOutcome handler_parts::completed_with(const Result<std::string>& json) {
  if (json) return JobOutcome::done_with(*json);
  auto outcome = JobOutcome::done();
  outcome.code = job_code::result_not_json;
  return outcome;
}

bool handler_parts::was_enqueued(const Task& task) {
  return task.job.route == enqueue_route || task.event->type == task.job.job;
}

std::vector<std::string> Handlers::validate() const {
  auto faults = faults_;
  for (const auto& [job, binding] : bindings_) {
    for (const auto& need : binding.needs) {
      if (need.met(services_)) continue;
      faults.push_back(
          "the handler of job '" + job +
          "' asks for a service that was not injected: " + readable_name(need.type.name()) +
          ". Call inject<" + readable_name(need.type.name()) + ">(…) before the worker starts.");
    }
  }
  return faults;
}

std::vector<std::string> Handlers::disagreements(const std::vector<Route>& routes,
                                                 const std::vector<std::string>& queues) const {
  std::vector<std::string> found;
  for (const auto& route : routes) {
    if (!route.job || bindings_.contains(route.job->job)) continue;
    if (std::find(queues.begin(), queues.end(), route.job->queue) == queues.end()) continue;
    found.push_back("route '" + route.name + "' creates job '" + route.job->job + "' in queue '" +
                    route.job->queue +
                    "', and no handler is bound to it. Bind one, or let another worker serve the "
                    "queue.");
  }
  for (const auto& [job, binding] : bindings_) {
    if (has_route_for(routes, job)) continue;
    found.push_back("a handler is bound to job '" + job +
                    "', and no route creates this job. Correct the name, or add the route.");
  }
  return found;
}

Result<void> Handlers::check_job(std::string_view job) const {
  if (bindings_.find(job) != bindings_.end()) return {};
  return Error{ErrorCode::invalid_argument, Disposition::reject,
               "no handler is bound to job '" + std::string(job) + "'. Bind one.", "worker", ""};
}

std::vector<std::string> Handlers::jobs() const {
  std::vector<std::string> names;
  for (const auto& [job, binding] : bindings_)
    names.push_back(job);
  return names;
}

JobOutcome Handlers::run(const Task& task, Attempt& attempt) const noexcept {
  if (!takes_completion(task)) return invoke(task, attempt, nullptr);
  const auto ended = std::make_shared<std::promise<JobOutcome>>();
  auto future = ended->get_future();
  start(task, attempt, [ended](JobOutcome outcome) { ended->set_value(std::move(outcome)); });
  return future.get();
}

void Handlers::start(const Task& task, Attempt& attempt, Completion::Report report) const noexcept {
  if (!takes_completion(task)) return report(invoke(task, attempt, nullptr));
  const Completion completion(
      std::make_shared<Completion::Shared>(std::move(report), classifier_, attempt, attempt.stop_));
  auto outcome = invoke(task, attempt, &completion);
  if (outcome.kind != JobOutcome::Kind::done) completion(std::move(outcome));
  completion.shared_->arrive();
}

bool Handlers::takes_completion(const Task& task) const {
  const auto bound = bindings_.find(task.job.job);
  return bound != bindings_.end() && bound->second.has_completion;
}

JobOutcome Handlers::invoke(const Task& task, Attempt& attempt,
                            const Completion* completion) const {
  const auto bound = bindings_.find(task.job.job);
  if (bound == bindings_.end()) return no_handler_here();
  if (!task.event || !task.malformed.empty()) return unreadable(task);
  try {
    const TraceScope trace(task.event->headers, task.event->aggregate);
    const RenameWarnings warnings(warn_of_rename_);
    return bound->second.call({task, attempt, services_, *codec_, completion});
  } catch (...) {
    return judge_thrown(classifier_, std::current_exception());
  }
}

void Handlers::bind_call(const std::string& job, Call call, std::vector<handler_parts::Need> needs,
                         bool has_completion) {
  const auto faults_before = faults_.size();
  check_job_name(faults_, job);
  if (faults_.size() > faults_before) return;
  if (bindings_.contains(job)) {
    faults_.push_back("two handlers are bound to job '" + job + "'. Leave one of them out.");
  } else {
    bindings_.emplace(job, Binding{std::move(call), std::move(needs), has_completion});
  }
}

}  // namespace postrider
