// `App::run` and `App::migrate` with [stores]: one set of handler threads, and a runtime for each
// store.

#include <algorithm>
#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include "application/app_stores.hpp"
#include "application/run.hpp"
#include "runtime/session/await_database.hpp"
#include "runtime/stores/supervisor.hpp"

namespace postrider::app_parts {
namespace {

void refuse_what_needs_one_store(const State& all) {
  const auto& settings = all.session.settings();
  const bool receives =
      !all.subscriptions.empty() && (all.has_broker() || !settings.receive.listen.empty());
  if (receives || (!all.queues.empty() && !settings.worker_source.url.empty())) {
    throw Exception(
        runtime::config_error("an app that reads from a broker works on one store. Choose it with "
                              "the setting store_name, "
                              "or remove receive.from, receive.listen and worker.from."));
  }
  if (all.publishers.empty()) return;
  throw Exception(runtime::config_error("the route '" + all.publishers.begin()->first +
                                        "' has a publisher object, which many stores cannot share. "
                                        "Give it a URL, or choose one store "
                                        "with the setting store_name."));
}

class AppOfStores final : public runtime::StoreHost {
 public:
  AppOfStores(State& all, engine::SharedRunner& runner) : all_(all), runner_(runner) {}

  Configuration configuration() override {
    return {{all_.stores, &all_.session}, {all_.stores, all_.log.get()}};
  }
  runtime::PoolSource pools() override { return all_.stores->pools(); }
  void add_store(const std::string& name) override { set_failure(name, "starting"); }
  void remove_store(const std::string& name) override { all_.stores->remove(name); }
  std::string set_failure(const std::string& name, const std::string& why) override {
    return all_.stores->set_failure(name, why);
  }
  void set_discovery_error(const std::string& error) override {
    all_.stores->set_discovery_error(error);
  }

  std::string serve(const runtime::SupervisedRun& run) override {
    try {
      work(*all_.stores->open(run.name), run);
      return {};
    } catch (const Exception& failure) {
      return failure.error().message;
    }
  }

  [[nodiscard]] bool is_clean() const { return is_clean_; }

 private:
  void work(State& store, const runtime::SupervisedRun& run) {
    if (all_.migrates_stores && !store.is_migrated) migrate_store(store, run.log).value();
    store.session.backend().job_store()->check_schema(store.session.deadline()).value();
    run.identities.pass(store.session, run.log, run.stop).value();
    warn_of_subscriptions(store, store.subscribe(core::RegisteredUntil::started).value(), run.log);

    const auto session = session_with_routes(store);
    runtime::Runtime parts(session, {run.log, store.metrics, store.health});
    if (const auto options = store.worker_options(); !options.queues.empty()) {
      parts.scheduler().declare(declared_schedules(store));
      const auto share = runner_.join(runtime::server_of(session));
      static_cast<void>(parts.add_worker(share->runner(), options, {}, share).value());
    }
    add_app_relay(store, session, parts);
    add_app_subscribers(store, parts);
    parts.add_service(store.sampler);
    parts.start().value();
    set_failure(run.name, {});
    run.log.write(Severity::info, "store_started", {{"url", session.backend().shown_url}});
    const std::stop_callback forward(run.stop, [&parts] { parts.begin_stop(); });
    parts.run().value();
    const auto& report = parts.report();
    const bool is_clean = parts.close() && report.relay.clean && report.worker.clean();
    if (!is_clean && all_.stop.stop_requested()) is_clean_ = false;
  }

  State& all_;
  engine::SharedRunner& runner_;
  std::atomic<bool> is_clean_ = true;
};

}  // namespace

void run_stores(State& all) {
  refuse_what_needs_one_store(all);
  engine::JobScheduler::check(declared_schedules(all)).value();
  auto options = all.worker_options();
  // Slots are shared fairly and transactions are not, so no slot may have to wait for one.
  if (all.options.max_transactions > 0)
    options.concurrency = std::min(options.concurrency, all.options.max_transactions);
  const auto watchdog = std::make_shared<Watchdog>(all);
  service::Runner watching(system_clock());  // It outlives the runner, which waits for handlers.
  engine::SharedRunner runner;
  if (!options.queues.empty()) {
    throw_faults(validate(options));
    runner.open(app_runner(all, *watchdog, options, options.concurrency), options).value();
  }
  watching.start(watchdog).value();
  const auto host = std::make_shared<AppOfStores>(all, runner);
  all.log->write(Severity::info, "app_started",
                 {{"queue", all.subscriptions.name()},
                  {"max_transactions", static_cast<std::int64_t>(options.concurrency)}});
  service::Runner supervising(system_clock());
  supervising.start(runtime::supervise_stores(host)).value();
  runtime::wait_for_stop(all.stop.get_token());
  runner.begin_stop();
  supervising.stop();
  all.log->write(host->is_clean() ? Severity::info : Severity::warning, "app_stopped",
                 {{"clean", host->is_clean() ? "yes" : "no"}});
}

void migrate_stores(State& all, observe::Log& log, const std::stop_token& stop) {
  all.migrates_stores = true;
  const auto list = runtime::list_stores(all.session, all.stores->pools());
  auto last_failure = list.failure;
  bool is_hopeless = !list.failure || !runtime::may_come_back(*list.failure);
  for (const auto& name : list.names) {
    if (stop.stop_requested()) return;
    try {
      const auto store = all.stores->open(name);
      migrate_store(*store, log).value();
      store->is_migrated = true;
      is_hopeless = false;
    } catch (const Exception& failure) {
      last_failure = failure.error();
      is_hopeless &= !runtime::may_come_back(failure.error());
      log.write(Severity::error, "store_not_served",
                {{"store", name}, {"detail", failure.error().message}});
    }
  }
  if (is_hopeless && last_failure) throw Exception(*last_failure);
}

}  // namespace postrider::app_parts
