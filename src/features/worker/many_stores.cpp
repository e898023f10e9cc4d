#include "features/worker/many_stores.hpp"

#include "daemon/hardening.hpp"
#include "features/sagas/saga_deadlines.hpp"
#include "runtime/excerpts/excerpt_recorder.hpp"
#include "values/handler_faults.hpp"

namespace postrider::cli {

Result<void> add_store_duties(JobRunnerFactory& runner, runtime::Runtime& runtime,
                              const Session& session, observe::Log& log, bool runs_sagas) {
  if (session.settings().worker_keep_excerpts) {
    POSTRIDER_TRY(runtime::check_excerpt_table(session));
    const auto excerpts = std::make_shared<runtime::ExcerptRecorder>(session, log);
    runner = runtime::keeping_excerpts(runner, excerpts);
    runtime.add_service(excerpts);
  }
  if (runs_sagas) runtime.add_service(divert_saga_deadlines(runner, session));
  return {};
}

WorkerOfStores::WorkerOfStores(const Session& all, Monitor& monitor, bool has_relay)
    : all_(all), monitor_(monitor), has_relay_(has_relay) {
  monitor_.expect_unsampled_stores();
}

void WorkerOfStores::declare(std::string_view schedules) {
  const MutexLock lock(mutex_);
  schedules_ = schedules;
  for (auto* const scheduler : schedulers_)
    scheduler->declare(schedules_);
}

Result<std::size_t> WorkerOfStores::open(const JobRunnerFactory& runner,
                                         const WorkerOptions& options) {
  options_ = options;
  POSTRIDER_TRY(runner_.open(runner, options));
  const auto slots = runner_.traits().slots;
  const MutexLock lock(mutex_);
  POSTRIDER_TRY(engine::JobScheduler::check(schedules_));
  return slots;
}

Result<WorkerReport> WorkerOfStores::run() {
  service::Runner supervising(system_clock());
  POSTRIDER_TRY(supervising.start(
      store_supervisor(all_, monitor_, std::bind_front(&WorkerOfStores::serve, this))));
  runtime::wait_for_stop(stop_.get_token());
  supervising.stop();
  const MutexLock lock(mutex_);
  if (error_) return *error_;
  return total_;
}

void WorkerOfStores::request_stop() {
  runner_.begin_stop();
  if (!stop_.request_stop()) end_grace_.request_stop();
}

CliResult<void> WorkerOfStores::serve(const StoreRun& run, Console& console) {
  Session session(all_.options());
  POSTRIDER_TRY(session.open_store(all_, run.monitor.name(), Needs::store_and_worker, console));
  const auto worked = work(run, session);
  // Otherwise the supervisor could take the stop for a failure.
  if (stop_.stop_requested()) runtime::wait_for_stop(run.stop);
  return about("worker", worked);
}

Result<void> WorkerOfStores::work(const StoreRun& run, const Session& session) {
  POSTRIDER_TRY(runtime::check_telemetry(session.settings()));
  POSTRIDER_TRY(harden_process(session));
  POSTRIDER_TRY(session.backend().job_store()->check_schema(session.deadline()));
  POSTRIDER_TRY(run.identities.pass(session, run.log, run.stop));

  runtime::Runtime store(session, {run.log, run.monitor.metrics(), run.monitor.health()});
  const auto declarations = follow_declarations(store.scheduler());
  const auto share = runner_.join(runtime::server_of(session));
  const auto traits = runner_.traits();
  auto runner = share->runner();
  POSTRIDER_TRY(add_store_duties(runner, store, session, run.log, traits.name == "stdio"));
  POSTRIDER_TRY(store.add_worker(runner, options_, {}, share));
  POSTRIDER_TRY(store.add_handlers(declared_, may_read(session, has_relay_)));
  if (has_relay_) store.leave_housekeeping();
  POSTRIDER_TRY(store.start());
  run.monitor.set_failure({});
  run.log.write(Severity::info, "store_started", {{"url", session.backend().shown_url}});

  // A stop does not go through the supervisor, because nothing may be fetched after it.
  const std::stop_callback at_stop(stop_.get_token(), [&store] { store.begin_stop(); });
  const std::stop_callback at_removal(run.stop, [&store] { store.begin_stop(); });
  const std::stop_callback at_second_stop(end_grace_.get_token(), [&] { store.request_stop(); });
  auto ran = store.run();
  add_to_total(store.report().worker);
  if (!ran && ran.error().origin == stuck_handlers_error().origin) give_up(ran.error());
  return ran;
}

std::shared_ptr<void> WorkerOfStores::follow_declarations(engine::JobScheduler& scheduler) {
  {
    const MutexLock lock(mutex_);
    scheduler.declare(schedules_);
    schedulers_.insert(&scheduler);
  }
  return {&scheduler, [this](engine::JobScheduler* ended) {
            const MutexLock lock(mutex_);
            schedulers_.erase(ended);
          }};
}

void WorkerOfStores::add_to_total(const WorkerReport& report) {
  using Report = WorkerReport;
  const MutexLock lock(mutex_);
  for (const auto count : {&Report::completed, &Report::retried, &Report::failed, &Report::deaths,
                           &Report::snoozed, &Report::cancelled, &Report::stale})
    total_.*count += report.*count;
  if (!stop_.stop_requested()) return;  // An earlier removal does not make the stop unclean.
  total_.released += report.released;
  total_.unrecorded += report.unrecorded;
}

void WorkerOfStores::give_up(const Error& error) {
  {
    const MutexLock lock(mutex_);
    if (!error_) error_ = error;
  }
  monitor_.stopping();
  stop_.request_stop();
}

}  // namespace postrider::cli
