#pragma once
/// \file
/// Lets a handler return at once, and finish its attempt later on any thread.
///
///     app.job(send_mail, [&](const Mail& mail, const postrider::Completion& done) {
///       asio::co_spawn(loop, deliver(mail), done);
///     });
///
/// A timeout only sets the job's stop token. Pass that on to the work, or it keeps its slot for as
/// long as it waits. examples/cpp/coroutines does so with Asio's `cancellation_signal`.

#include <exception>
#include <functional>
#include <memory>
#include <utility>

#include <postrider/job.hpp>

namespace postrider {

/// The attempt holds no thread while it is unfinished, but it counts against the worker's
/// concurrency, and its timeout runs. The handler's payload, `Event` and `Attempt` stay valid until
/// it is finished.
///
/// Copies share one attempt, and the first result counts. If the last copy is destroyed without a
/// result, the job is retried with the code completion_dropped. A result that comes after the
/// worker has stopped is ignored.
///
/// Thread safety: any thread. Blocking: never.
class Completion {
 public:
  using Report = std::function<void(JobOutcome)>;

  /// Finishes the attempt as if the handler had returned `outcome`.
  void operator()(JobOutcome outcome) const;
  /// The same as if it had thrown, unless `thrown` is null. Asio's `co_spawn` calls this one.
  void operator()(const std::exception_ptr& thrown, JobOutcome outcome) const;
  /// These stand for a handler that returns nothing. See `Attempt::may_have_stopped_early`.
  void operator()() const;
  void operator()(const std::exception_ptr& thrown) const;

  /// Keeps `object` alive for as long as a copy of this completion exists.
  void keep(std::shared_ptr<const void> object) const;

 private:
  friend class Handlers;
  class Shared;

  explicit Completion(std::shared_ptr<Shared> shared) : shared_(std::move(shared)) {}

  std::shared_ptr<Shared> shared_;
};

}  // namespace postrider
