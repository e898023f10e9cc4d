#include "daemon/store_supervisor.hpp"

#include <sys/resource.h>

#include <utility>

#include "config/stores.hpp"
#include "runtime/assembly/runtime.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/monitoring/pool_service.hpp"
#include "runtime/stores/supervisor.hpp"

namespace postrider::cli {
namespace {

class MonitoredStores final : public runtime::StoreHost {
 public:
  using Current = std::function<std::shared_ptr<const Session>()>;

  MonitoredStores(Current current, Monitor& monitor, StoreLoop work)
      : current_(std::move(current)), monitor_(monitor), work_(std::move(work)) {
    // The usual soft limit of 1024 open files is too low for a few hundred stores.
    if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
      files.rlim_cur = files.rlim_max;
      ::setrlimit(RLIMIT_NOFILE, &files);
    }
  }

  Configuration configuration() override {
    if (const auto all = current_(); all != latest_.all) {
      const auto& settings = all->settings();
      const auto options =
          runtime::log_options(settings, settings.log_level, Console().errors_are_terminal());
      latest_ = {all, std::make_shared<observe::Log>(options, system_clock())};
    }
    return latest_;
  }

  runtime::PoolSource pools() override { return pool_of_process; }

  std::string serve(const runtime::SupervisedRun& run) override {
    const auto& all = static_cast<const Session&>(run.all);
    Transcript said;
    Console console(said);
    if (monitor_.samples_stores()) {
      Session session(all.options());
      const auto opened = session.open_store(all, run.name, Needs::store_in_daemon, console);
      if (console.report(opened) != ExitCode::ok) return said.complaints;
      if (const auto sampled = sample(run.name, session); !sampled) return sampled.error().message;
    }
    console.report(
        work_({all, *monitor_.add_store(run.name), run.log, run.identities, run.stop}, console));
    return said.complaints;
  }

  void add_store(const std::string& name) override { monitor_.add_store(name); }
  void remove_store(const std::string& name) override { monitor_.remove_store(name); }

  std::string set_failure(const std::string& name, const std::string& why) override {
    const auto store = monitor_.add_store(name);
    auto previous = store->failure();
    store->set_failure(why);
    return previous;
  }

  void set_discovery_error(const std::string& error) override {
    monitor_.set_discovery_error(error);
  }

 private:
  // A monitor samples one set of tables for as long as it lives.
  Result<void> sample(const std::string& name, const Session& session) {
    const auto earlier = monitor_.add_store(name)->session();
    if (earlier && !config::has_same_tables(earlier->settings(), session.settings()))
      monitor_.remove_store(name);
    return monitor_.add_store(name)->sample(session);
  }

  const Current current_;
  Monitor& monitor_;
  const StoreLoop work_;
  Configuration latest_;
};

CliResult<void> maintain_pool_of_store(const StoreRun& run, Console& /*console*/) {
  service::Runner runner(system_clock());
  const auto started = runner.start(runtime::pool_service(*run.monitor.session(), run.log));
  if (!started) return Failure(ExitCode::unavailable, started.error().message, "serve");
  run.monitor.set_failure({});
  runtime::wait_for_stop(run.stop);
  return {};
}

}  // namespace

std::shared_ptr<service::Service> store_supervisor(Daemon& daemon, StoreLoop work) {
  const auto current = [&daemon] {
    const auto site = daemon.site();
    return std::shared_ptr<const Session>(site, &site->session());
  };
  return runtime::supervise_stores(
      std::make_shared<MonitoredStores>(current, daemon.monitor(), std::move(work)));
}

std::shared_ptr<service::Service> store_supervisor(const Session& all, Monitor& monitor,
                                                   StoreLoop work) {
  const auto current = [fixed = std::make_shared<const Session>(all)] { return fixed; };
  return runtime::supervise_stores(
      std::make_shared<MonitoredStores>(current, monitor, std::move(work)));
}

std::shared_ptr<service::Service> store_watcher(Daemon& daemon, observe::Log& log) {
  const auto site = daemon.site();
  if (!site->session().has_many_stores()) return runtime::pool_service(site->session(), log);
  return store_supervisor(daemon, maintain_pool_of_store);
}

}  // namespace postrider::cli
