// `relay --loop` with [stores]: one runtime for each store.

#include <algorithm>
#include <atomic>
#include <chrono>
#include <utility>

#include "config/stores.hpp"
#include "daemon/hardening.hpp"
#include "daemon/store_supervisor.hpp"
#include "features/relay/relay_loop.hpp"
#include "runtime/assembly/runtime.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/routes/own_routes.hpp"

namespace postrider::cli {
namespace {

class RelayOfStores {
 public:
  RelayOfStores(Daemon& daemon, bool stdout_is_taken)
      : daemon_(daemon), stdout_is_taken_(stdout_is_taken) {}

  CommandResult run(Console& console, StopSignals& signals) {
    const auto site = daemon_.site();
    const auto& settings = site->settings();
    POSTRIDER_TRY(check_any_store(site->session(), console));
    observe::Log log(
        runtime::log_options(settings, settings.log_level, console.errors_are_terminal()),
        system_clock());
    log.write(Severity::info, "relay_started",
              {{"name", settings.relay.name},
               {"routes", std::ssize(settings.routes)},
               {"admin", daemon_.url()},
               {"metrics", daemon_.metrics_url()}});
    log_exposure(site->session(), log);
    const auto stores = store_supervisor(daemon_, std::bind_front(&RelayOfStores::serve, this));
    service::Runner runner(system_clock());
    POSTRIDER_TRY(runner.start(stores));
    signals.on_reload([&] {
      if (daemon_.logged_reload(log, std::bind_front(&RelayOfStores::reload, this))) stores->wake();
    });
    while (!signals.wait_for(std::chrono::hours(1))) {
    }
    signals.forget();
    daemon_.monitor().stopping();
    is_clean_ = true;
    runner.stop();
    log.write(Severity::info, "relay_stopped", {{"clean", is_clean_ ? "yes" : "no"}});
    return is_clean_ ? ExitCode::ok : ExitCode::temporary;
  }

 private:
  /// Checks the configuration of one store, as far as that is possible without its database.
  CliResult<void> check_store(const Session& all, const std::string& name, Console& console) const {
    Session session(all.options());
    POSTRIDER_TRY(session.open_store(all, name, Needs::store_and_routes, console));
    auto problems = runtime::open_destinations(session, stdout_is_taken_).problems;
    for (const auto& usable :
         {runtime::check_telemetry(session.settings()), harden_process(session)})
      if (!usable) problems.push_back({"configuration", usable.error().message});
    if (!problems.empty()) return failure_of(ExitCode::config, problems);
    return {};
  }

  static CliResult<void> check_routes(const Session& all, const std::string& name,
                                      Console& console) {
    Session session(all.options());
    POSTRIDER_TRY(session.open_store(all, name, Needs::store_and_routes, console));
    const auto allowed = runtime::check_routes_may_start(session);
    if (!allowed) return Failure(ExitCode::config, allowed.error().message, "store " + name);
    return {};
  }

  /// A mistake that all stores share ends the process, as it does with one store.
  CliResult<void> check_any_store(const Session& all, Console& console) const {
    const auto listed = config::listed_stores(all.settings().stores);
    Transcript unheard;
    Console quiet(unheard);
    const auto is_usable = [&](const auto& name) {
      return check_store(all, name, quiet).has_value();
    };
    if (!all.settings().stores.query.empty() || std::ranges::any_of(listed, is_usable)) return {};
    auto first = check_store(all, listed.front(), console);
    if (!first) first.error().code = ExitCode::config;
    return first;
  }

  /// A configuration is refused if it would break a store that is running and stays.
  CliResult<void> reload(Console& console) {
    const auto site = daemon_.site();
    Session next(site->session().options());
    POSTRIDER_TRY(daemon_.read(next, console));
    if (next.settings().routes.empty() && !site->settings().routes.empty())
      return no_route_failure();
    const auto before = config::listed_stores(site->settings().stores);
    const auto after = config::listed_stores(next.settings().stores);
    for (const auto& store : daemon_.monitor().stores()) {
      const auto& name = store->name();
      const bool stays =
          std::ranges::count(after, name) > 0 ||
          (!next.settings().stores.query.empty() && std::ranges::count(before, name) == 0);
      if (!next.has_many_stores() || !stays || !store->failure().empty()) continue;
      POSTRIDER_TRY(check_store(next, name, console));
      POSTRIDER_TRY(check_routes(next, name, console));
    }
    return daemon_.reload(next);
  }

  CliResult<void> serve(const StoreRun& run, Console& console) {
    console.set_command("relay");
    Session session(run.all.options());
    POSTRIDER_TRY(
        session.open_store(run.all, run.monitor.name(), Needs::store_and_routes, console));
    auto store = runtime::open_relay_store(session);
    POSTRIDER_TRY(harden_process(session));
    POSTRIDER_TRY(store.store->check_schema(session.deadline()));
    POSTRIDER_TRY(run.identities.pass(session, run.log, run.stop));
    auto destinations = POSTRIDER_TRY(open_destinations(session, false, stdout_is_taken_));
    return deliver(run, session, std::move(store), std::move(destinations));
  }

  Result<void> deliver(const StoreRun& run, const Session& session, RelayStore store,
                       runtime::Destinations destinations) {
    runtime::Runtime work(session, {run.log, run.monitor.metrics(), run.monitor.health()});
    work.add_relay(std::move(store), std::move(destinations), run.monitor.sampler());
    POSTRIDER_TRY(work.start());
    run.monitor.set_failure({});
    run.log.write(Severity::info, "store_started", {{"url", session.backend().shown_url}});
    const std::stop_callback forward(run.stop, [&work] { work.request_stop(); });
    auto ran = work.run();
    if (!ran || log_stop(work.report().relay, "store_stopped", run.log) != ExitCode::ok)
      is_clean_ = false;
    if (!work.close()) is_clean_ = false;
    return ran;
  }

  Daemon& daemon_;
  const bool stdout_is_taken_;
  std::atomic<bool> is_clean_ = true;
};

}  // namespace

CommandResult relay_many_stores(Daemon& daemon, bool stdout_is_taken, Console& console,
                                StopSignals& signals) {
  return RelayOfStores(daemon, stdout_is_taken).run(console, signals);
}

}  // namespace postrider::cli
