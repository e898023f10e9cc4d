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

  ExitCode run(Console& console, StopSignals& signals) {
    const auto site = daemon_.site();
    const auto& settings = site->settings();
    if (!has_usable_store(site->session(), console)) return ExitCode::config;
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
    if (const auto started = runner.start(stores); !started)
      return console.fail("relay", started.error());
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
  /// Whether the configuration of one store is usable, as far as that shows without its database.
  bool is_usable_store(const Session& all, const std::string& name, Console& console) const {
    Session session(all.options());
    if (session.open_store(all, name, Needs::store_and_routes, console)) return false;
    auto problems = runtime::open_destinations(session, stdout_is_taken_).problems;
    for (const auto& usable :
         {runtime::check_telemetry(session.settings()), harden_process(session)})
      if (!usable) problems.push_back({"configuration", usable.error().message});
    for (const auto& problem : problems)
      console.complain(problem.origin, problem.message);
    return problems.empty();
  }

  static bool accepts_routes(const Session& all, const std::string& name, Console& console) {
    Session session(all.options());
    if (session.open_store(all, name, Needs::store_and_routes, console)) return false;
    const auto allowed = runtime::check_routes_may_start(session);
    if (!allowed) console.complain("store " + name, allowed.error().message);
    return allowed.ok();
  }

  /// A mistake that all stores share ends the process, as it does with one store.
  bool has_usable_store(const Session& all, Console& console) const {
    const auto listed = config::listed_stores(all.settings().stores);
    Transcript unheard;
    Console quiet(unheard);
    const auto is_usable = [&](const auto& name) { return is_usable_store(all, name, quiet); };
    return !all.settings().stores.query.empty() || std::ranges::any_of(listed, is_usable) ||
           is_usable_store(all, listed.front(), console);
  }

  /// A configuration is refused if it would break a store that is running and stays.
  std::optional<ExitCode> reload(Console& console) {
    const auto site = daemon_.site();
    Session next(site->session().options());
    if (const auto failed = daemon_.read(next, console)) return failed;
    if (next.settings().routes.empty() && !site->settings().routes.empty())
      return complain_of_no_route(console);
    const auto before = config::listed_stores(site->settings().stores);
    const auto after = config::listed_stores(next.settings().stores);
    for (const auto& store : daemon_.monitor().stores()) {
      const auto& name = store->name();
      const bool stays =
          std::ranges::count(after, name) > 0 ||
          (!next.settings().stores.query.empty() && std::ranges::count(before, name) == 0);
      if (next.has_many_stores() && stays && store->failure().empty() &&
          !(is_usable_store(next, name, console) && accepts_routes(next, name, console)))
        return ExitCode::config;
    }
    return daemon_.reload(next, console);
  }

  void serve(const StoreRun& run, Console& console) {
    Session session(run.all.options());
    if (session.open_store(run.all, run.monitor.name(), Needs::store_and_routes, console)) return;
    auto store = runtime::open_relay_store(session);
    auto done = harden_process(session);
    if (done) done = store.store->check_schema(session.deadline());
    if (done) done = run.identities.pass(session, run.log, run.stop);
    runtime::Destinations destinations;
    if (done && open_destinations(session, false, stdout_is_taken_, console, destinations)) return;
    if (done) done = deliver(run, session, std::move(store), std::move(destinations));
    if (!done) console.fail("relay", done.error());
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

ExitCode relay_many_stores(Daemon& daemon, bool stdout_is_taken, Console& console,
                           StopSignals& signals) {
  return RelayOfStores(daemon, stdout_is_taken).run(console, signals);
}

}  // namespace postrider::cli
