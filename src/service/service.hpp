#pragma once
/// \file
/// Background work of a daemon, written as a step function.
///
/// A service has no thread, loop or sleep of its own. Each step does a bounded piece of work and
/// says when the next one is due. A `Runner` does the waiting, and a test can call `step` directly
/// with a fake clock.

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

#include "base/mutex.hpp"
#include "service/executor.hpp"

namespace postrider::service {

/// What a step gets from its runner.
struct Context {
  const Clock& clock;
  /// A step that makes several blocking calls checks this between them.
  std::stop_token stop = {};

  [[nodiscard]] Instant now() const { return clock.steady(); }
};

/// When the next step is due. `Service::wake` brings it forward.
struct Next {
  Instant due;
  bool is_done = false;

  [[nodiscard]] static Next at(Instant instant) { return {instant}; }
  [[nodiscard]] static Next at_once() { return {Instant::min()}; }
  [[nodiscard]] static Next when_woken() { return {Instant::max()}; }
  /// The service has nothing more to do. The runner finishes and releases it.
  [[nodiscard]] static Next done() { return {Instant::max(), true}; }

  bool operator==(const Next&) const = default;
};

/// The pause after a failed step. It doubles with each failure in a row.
struct Backoff {
  milliseconds first{1000};
  milliseconds longest{30'000};

  /// `failures` is 1 after the first failure.
  [[nodiscard]] milliseconds after(std::uint32_t failures) const;
};

/// Thread safety: `name` and `wake` may be called from any thread. The virtual functions are called
/// one at a time, but not always on the same thread.
class Service {
 public:
  /// `name` is in `snake_case`, and appears in the log.
  explicit Service(std::string name, Threading threading = Threading::shared)
      : name_(std::move(name)), threading_(threading) {}
  virtual ~Service() = default;
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;

  /// Does one piece of work. The first step always runs, even if a stop comes right away.
  ///
  /// Blocking: every call in it has a deadline, because a stop waits for the running step.
  /// Errors: the runner reports the error, and repeats the step after `backoff`.
  [[nodiscard]] virtual Result<Next> step(const Context& context) = 0;

  /// Called once after the last step, to store what is left and to release leases.
  virtual void finish(const Context& /*context*/) {}

  [[nodiscard]] virtual Backoff backoff(const Error& /*error*/) const { return {}; }

  /// Asks for a step now, or for another one if a step is running. It never blocks, and it is
  /// harmless before the start and after the stop. It does not shorten a backoff.
  void wake();

  [[nodiscard]] const std::string& name() const { return name_; }

 private:
  friend class Runner;

  void run_on(Strand* strand);
  [[nodiscard]] bool take_wake_up();

  const std::string name_;
  const Threading threading_;
  Mutex wake_mutex_;
  Strand* strand_ POSTRIDER_GUARDED_BY(wake_mutex_) = nullptr;
  bool is_woken_ POSTRIDER_GUARDED_BY(wake_mutex_) = false;
};

using StepFunction = std::function<Result<Next>(const Context&)>;

/// Makes a service of a function, for work that needs neither `finish` nor a backoff of its own.
[[nodiscard]] std::shared_ptr<Service> make_service(std::string name, StepFunction step);

}  // namespace postrider::service
