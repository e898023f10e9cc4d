#pragma once
/// \file
/// Runs services. It owns their waiting, the backoff after a failure, and the stop.

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/mutex.hpp"
#include "service/service.hpp"
#include "service/step_limit.hpp"

namespace postrider::service {

using Services = std::vector<std::shared_ptr<Service>>;

/// How a runner reports failures. The functions are optional, and run on the service's thread.
struct Reporter {
  /// Called for the first failure of a series, and again when the error code changes.
  std::function<void(const std::string& service, const Error&)> failed = {};
  /// Called for the first step that succeeds after a failure.
  std::function<void(const std::string& service)> recovered = {};
  /// Called when a service has finished, whether or not it was failing.
  std::function<void(const std::string& service)> ended = {};
};

/// Each step gets a thread, so one that blocks or fails delays no other of this runner. An
/// exception that leaves a step counts as a failed step.
///
/// A reload is `stop`, followed by `start` with the services of the new configuration. The old
/// services have then released their leases and connections before the new ones ask for them.
///
/// Ownership: borrows `clock`, and shares each service until it has finished. Declare a runner
/// after everything that its services borrow.
/// Thread safety: any thread, but a service must not stop its own runner.
class Runner {
 public:
  /// The runners that share a `limit` take turns under it, each as one store.
  explicit Runner(const Clock& clock, Reporter reporter = {},
                  std::shared_ptr<StepLimit> limit = nullptr);
  ~Runner();
  Runner(const Runner&) = delete;
  Runner& operator=(const Runner&) = delete;

  /// Starts a service. A null pointer, which stands for work that is not configured, is ignored.
  ///
  /// Requires: no runner is running this service.
  /// Errors: `limit_exceeded` if the system has no thread to give. The service is then not called.
  [[nodiscard]] Result<void> start(std::shared_ptr<Service> service);
  /// Starts several in order. After an error, the earlier ones keep running.
  [[nodiscard]] Result<void> start(Services services);

  /// Asks all services to stop, without waiting for them.
  void request_stop();
  /// Asks all services to stop at the same time, and waits until each has finished.
  void stop();

  /// These two leave out services that are done and have finished.
  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] bool is_running(std::string_view name) const;

 private:
  class Slot;

  const Clock& clock_;
  const Reporter reporter_;
  const std::shared_ptr<StepLimit> limit_;
  Mutex stop_mutex_;  ///< A second `stop` must also wait for the services that the first has taken.
  mutable Mutex mutex_;
  std::list<std::unique_ptr<Slot>> slots_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::service
