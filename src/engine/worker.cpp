#include <postrider/worker.hpp>

#include <utility>

#include <functional>
#include <string>
#include <vector>
#include "base/try.hpp"
#include "engine/job_scheduler.hpp"
#include "engine/keeper_engine.hpp"
#include "engine/serial_observer.hpp"
#include "engine/worker_engine.hpp"
#include "service/runner.hpp"

namespace postrider {

/// The worker itself and, beside it, the job reaper and the scheduler.
class Worker::Impl {
 public:
  Impl(const JobStoreFactory& stores, const JobRunnerFactory& runner, WorkerOptions options,
       const Clock& clock, Random& random, Observer& observer, const TaskSourceFactory& source)
      : options_(std::move(options)),
        clock_(clock),
        observer_(observer),
        keeps_house_(options_.housekeeping && validate(options_, source != nullptr).empty()),
        recovery_store_(keeps_house_ ? stores() : nullptr),
        schedule_store_(keeps_house_ ? stores() : nullptr),
        engine_(stores, runner, options_, clock, random, keeps_house_ ? observer_ : observer,
                source) {}

  Result<WorkerReport> run() {
    if (!recovery_store_) return engine_.run();
    RelayOptions options;
    options.worker_dead_after = options_.dead_after;
    options.store_timeout = options_.store_timeout;
    engine::KeeperEngine reaper(std::move(recovery_store_), {}, options, clock_, *recovery_random_,
                                observer_, {});
    service::Runner housekeeping(system_clock(), {std::bind_front(&Impl::report_failure, this)});
    POSTRIDER_TRY(housekeeping.start(schedules()));
    reaper.start({});
    auto report = engine_.run();
    static_cast<void>(reaper.finish());
    return report;
  }

  void request_stop() noexcept { engine_.request_stop(); }
  void close() { engine_.close(); }

 private:
  std::shared_ptr<service::Service> schedules() {
    auto connect = schedule_store_->transactions();
    if (!connect) return nullptr;
    return std::make_shared<engine::JobScheduler>(std::move(connect), options_.heartbeat,
                                                  observer_);
  }

  /// The jobs go on, because a role that lacks the privileges may leave this work to a relay.
  void report_failure(const std::string& service, const Error& error) {
    Notice notice;
    notice.kind = NoticeKind::store_failed;
    notice.code = to_string(error.code);
    notice.detail = service + ": " + error.message;
    observer_.notice(notice);
  }

  const WorkerOptions options_;
  const Clock& clock_;
  engine::SerialObserver observer_;
  const bool keeps_house_;
  const std::unique_ptr<Random> recovery_random_ = system_random();
  std::unique_ptr<JobStore> recovery_store_;
  const std::unique_ptr<JobStore> schedule_store_;
  engine::WorkerEngine engine_;
};

Worker::Worker(const JobStoreFactory& stores, const JobRunnerFactory& runner, WorkerOptions options,
               const Clock& clock, Random& random, Observer& observer,
               const TaskSourceFactory& source)
    : impl_(std::make_unique<Impl>(stores, runner, std::move(options), clock, random, observer,
                                   source)) {}

Worker::Worker(const JobStoreFactory& stores, const JobRunnerFactory& runner, WorkerOptions options,
               Observer& observer, const TaskSourceFactory& source)
    : own_random_(system_random()),
      impl_(std::make_unique<Impl>(stores, runner, std::move(options), system_clock(), *own_random_,
                                   observer, source)) {}

Worker::~Worker() = default;

Result<WorkerReport> Worker::run() {
  return impl_->run();
}

void Worker::request_stop() noexcept {
  impl_->request_stop();
}

void Worker::close() {
  impl_->close();
}

}  // namespace postrider
