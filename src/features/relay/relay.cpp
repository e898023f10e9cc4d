#include <algorithm>
#include <atomic>
#include <iterator>

#include <fmt/format.h>
#include <unistd.h>

#include <postrider/relay.hpp>
#include <postrider/saga/retention.hpp>

#include "base/try.hpp"
#include "cli/session.hpp"
#include "daemon/daemon.hpp"
#include "daemon/hardening.hpp"
#include "daemon/stop_signals.hpp"
#include "features/events/inspection.hpp"
#include "features/relay/commands.hpp"
#include "features/relay/relay_backlog.hpp"
#include "features/relay/relay_loop.hpp"
#include "features/relay/relay_summary.hpp"
#include "observe/log.hpp"
#include "observe/metered.hpp"
#include "runtime/adoption/adopted_rows.hpp"
#include "runtime/excerpts/excerpt_recorder.hpp"
#include "runtime/housekeeping/housekeeping.hpp"
#include "runtime/monitoring/backlog_watch.hpp"
#include "runtime/monitoring/failure_recorder.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/monitoring/pooler_warning.hpp"
#include "runtime/monitoring/service_reporter.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/replay/replay_service.hpp"
#include "runtime/retention/purger.hpp"
#include "runtime/routes/destinations.hpp"
#include "runtime/routes/removed_routes.hpp"
#include "runtime/routes/route_recorder.hpp"

namespace postrider::cli {
namespace {

std::vector<config::Override> overrides_of(const RelayCommandOptions& options) {
  std::vector<config::Override> overrides;
  if (options.sleep)
    overrides.push_back({"relay.sleep", std::to_string(*options.sleep), "--sleep"});
  if (options.max_passes) {
    overrides.push_back({"relay.max_passes", std::to_string(*options.max_passes), "--max-passes"});
  }
  if (!options.log_level.empty()) {
    overrides.push_back({"log.level", options.log_level, "--log-level"});
  }
  if (!options.log_format.empty()) {
    overrides.push_back({"log.format", options.log_format, "--log-format"});
  }
  if (!options.listen.empty()) overrides.push_back({"admin.listen", options.listen, "--listen"});
  return overrides;
}

// The summary of a pass says what happened; lines about leases would only surround it.
Severity log_level(const RelayCommandOptions& options, const config::Settings& settings) {
  if (options.loop || !options.log_level.empty()) return settings.log_level;
  return std::max(settings.log_level, Severity::warning);
}

/// Remembers which routes are paused, for the summary, and hands everything on.
class PauseObserver final : public Observer {
 public:
  explicit PauseObserver(Observer& next) : next_(next) {}

  void notice(const Notice& notice) override {
    next_.notice(notice);
    if (notice.kind == NoticeKind::route_paused) paused_[notice.route] = notice.code;
    if (notice.kind == NoticeKind::route_resumed) paused_.erase(notice.route);
    if (notice.kind == NoticeKind::route_stopped) paused_[notice.route] = "blocked";
  }
  [[nodiscard]] const PausedRoutes& paused() const { return paused_; }

 private:
  Observer& next_;
  PausedRoutes paused_;
};

/// Routes with their publishers, and how they may be shown.
struct Destinations {
  std::vector<RouteBinding> bindings;
  ShownRoutes shown;
  inspect::RecordedRoutes recorded;
  bool standard_output = false;  ///< belongs to the events, so the summary goes elsewhere
  bool jobs = false;             ///< a route makes jobs
};

std::optional<ExitCode> open_destinations(const Session& session, bool needs_route,
                                          bool stdout_is_taken, Console& console,
                                          Destinations& destinations) {
  const auto& settings = session.settings();
  if (needs_route && settings.routes.empty()) {
    console.complain("configuration",
                     "no route is configured. Use --to or POSTRIDER_TO, or add a [[routes]] table "
                     "with name and to, or with name, job and queue.");
    return ExitCode::config;
  }
  if (const auto usable = runtime::check_telemetry(session.settings()); !usable)
    return console.fail("configuration", usable.error());
  if (std::ranges::any_of(settings.routes, &config::RouteSettings::keep_excerpts)) {
    if (const auto usable = runtime::check_excerpt_table(session); !usable)
      return console.fail("routes.keep_excerpts", usable.error());
  }
  bool failed = false;
  for (const auto& route_settings : settings.routes) {
    const auto& route = route_settings.route;
    destinations.jobs |= route.job.has_value();
    if (route.job && route.destination.empty()) {  // workers take it from the database
      destinations.bindings.push_back({route, nullptr});
      destinations.recorded.push_back({route, shown_destination(route)});
      continue;
    }
    auto options = runtime::options_of(route_settings);
    options.target_store = session.backend().target_store;
    auto found = runtime::find_route_destination(route.destination, options, session.backend());
    if (!found) {
      console.complain("route " + route.name, found.error().message);
      failed = true;
      continue;
    }
    if (found->standard_output && stdout_is_taken) {
      console.complain("route " + route.name,
                       "with --stdio -, standard output carries the handler protocol. Send this "
                       "route to a file instead.");
      failed = true;
    }
    destinations.standard_output |= found->standard_output;
    if (!route.job) destinations.shown.emplace_back(route.name, found->shown_url);
    destinations.recorded.push_back(
        {route, runtime::shown_address(session.loaded(), route_settings, *found)});
    destinations.bindings.push_back({route, found->publisher()});
  }
  if (failed) return ExitCode::config;
  return std::nullopt;
}

RelayStore open_relay_store(const Session& session) {
  const auto& backend = session.backend();
  if (backend.relay_store) return backend.relay_store(session.settings().read);
  const auto source = session.settings().read.source;
  const bool woken = source == EventSource::notify || source == EventSource::automatic;
  return {backend.store(), woken && backend.waker ? backend.waker() : nullptr};
}

/// A configuration that has been checked and is ready to run.
struct Setup {
  Session session;
  Destinations destinations;
};

/// One run of the relay command with one configuration.
class RelayRun {
 public:
  RelayRun(const Call<RelayCommandOptions>& options, const Session& session, Console& console,
           StopSignals& signals)
      : options_(options.flags),
        database_(options.database),
        session_(session),
        console_(console),
        signals_(signals),
        log_(runtime::log_options(session.settings(), log_level(options_, session.settings()),
                                  console.errors_are_terminal()),
             system_clock()),
        telemetry_(session.settings(), log_, session_.failures()),
        observer_(telemetry_),
        random_(system_random()) {}

  /// One pass, or a drain.
  ExitCode run_once(RelayStore store, Destinations destinations) {
    runtime::log_configuration_warnings(session_, log_);
    service::Runner runner(system_clock(), runtime::service_reporter(log_, session_.failures()));
    constexpr milliseconds count_timeout{1000};  // A short run must not wait for a large table.
    service::Services services{runtime::removed_routes_service(session_, log_, count_timeout)};
    auto relay = make_relay(std::move(store), std::move(destinations), observer_, services);
    if (const auto started = start(runner, services); !started)
      return console_.fail("relay", started.error());
    signals_.on_stop([&relay] { relay.request_stop(); });
    const auto moved = runtime::move_adopted_rows(
        session_, std::bind_front(&StopSignals::wait_for, &signals_), log_);
    const auto code = close(relay, options_.drain ? drain(relay) : pass(relay));
    return moved || code != ExitCode::ok ? code : console_.fail("relay", moved.error());
  }

  /// Until a stop, or a reload; after a reload `successor` is set.
  ExitCode run_loop(RelayStore store, Destinations destinations, Daemon& daemon) {
    if (destinations.bindings.empty()) {
      store = {};
      return run_without_routes(daemon);
    }
    auto& monitor = daemon.monitor();
    const auto& options = session_.settings().relay;
    monitor.health().expect_calls(options.lease_renewal + options.store_timeout);
    for (auto& [route, publisher] : destinations.bindings) {
      if (publisher)
        publisher = observe::metered(std::move(publisher), route.name, monitor.metrics());
    }
    observe::MeteredObserver observer(observer_, monitor.metrics(), monitor.health());
    store.store = observe::metered(std::move(store.store), monitor.metrics(), monitor.health());
    // The services stop after the relay, whose last results they record, and before a reload starts
    // those of the next configuration.
    service::Runner runner(system_clock(), runtime::service_reporter(log_, session_.failures()));
    auto services = housekeeping::services(session_, core::ProcessKind::relay, log_, observer);
    std::ranges::move(loop_services(monitor), std::back_inserter(services));
    auto relay = make_relay(std::move(store), std::move(destinations), observer, services);
    log_start(daemon);
    if (const auto started = start(runner, services); !started)
      return console_.fail("relay", started.error());
    end_at_signal(daemon, [&relay] { relay.request_stop(); });
    return close(relay, loop(relay));
  }

  [[nodiscard]] std::optional<Setup>& successor() { return successor_; }

 private:
  /// It takes no lease and reads no event, so events wait for a relay that has routes.
  ExitCode run_without_routes(Daemon& daemon) {
    auto& monitor = daemon.monitor();
    observe::MeteredObserver observer(telemetry_, monitor.metrics(), monitor.health());
    service::Runner runner(system_clock(), runtime::service_reporter(log_, session_.failures()));
    auto services = housekeeping::services(session_, core::ProcessKind::relay_without_routes, log_,
                                           observer, &monitor.health());
    services.push_back(
        runtime::backlog_watch_service(session_.settings(), monitor.sampler(), telemetry_));
    services.push_back(runtime::failure_recorder(session_, session_.settings().relay.name));
    log_start(daemon);
    log_.write(Severity::warning, "no_route",
               {{"detail",
                 "no route is configured, so this relay delivers no events. It recovers jobs, "
                 "fires schedules and applies retention."}});
    if (const auto started = start(runner, services); !started)
      return console_.fail("relay", started.error());
    std::atomic<bool> has_ended = false;
    end_at_signal(daemon, [&has_ended] {
      has_ended = true;
      has_ended.notify_all();
    });
    has_ended.wait(false);
    signals_.forget();
    runner.stop();
    return log_stop({});
  }

  /// `end` is called at a stop, and at a reload that has been accepted.
  void end_at_signal(Daemon& daemon, const std::function<void()>& end) {
    signals_.on_stop([&daemon, end] {
      daemon.monitor().stopping();
      end();
    });
    signals_.on_reload([this, &daemon, end] {
      if (daemon.logged_reload(log_, [&](Console& console) { return reload(daemon, console); }))
        end();
    });
  }

  /// The background work of a loop, apart from what observes the relay itself.
  service::Services loop_services(Monitor& monitor) {
    return {
        runtime::backlog_watch_service(session_.settings(), monitor.sampler(), telemetry_),
        runtime::adopted_rows_service(session_, log_),
        runtime::failure_recorder(session_, session_.settings().relay.name),
        runtime::replay_service(session_, log_),
        runtime::pooler_warning_service(session_, log_),
        runtime::removed_routes_service(session_, log_, session_.settings().relay.store_timeout),
    };
  }

  Result<void> start(service::Runner& runner, service::Services& services) {
    POSTRIDER_TRY(telemetry_.start());
    return runner.start(std::exchange(services, {}));
  }

  inspect::RouteRecorderOptions recorder_options(const Destinations& destinations) {
    // A database that has not been migrated yet is supported, so that case is no warning.
    const auto log_unavailable = [this](const Error& error) {
      log_.write(error.code == ErrorCode::schema_mismatch ? Severity::info : Severity::warning,
                 "route_health_not_stored", {{"detail", error.message}});
    };
    return {session_.settings().relay.name, destinations.recorded, session_.backend().saga_store,
            log_unavailable};
  }

  /// Adds the services that record what the relay does to `services`.
  Relay make_relay(RelayStore store, Destinations destinations, Observer& observer,
                   service::Services& services) {
    recorder_ = std::make_shared<inspect::RouteRecorder>(recorder_options(destinations), observer,
                                                         system_clock());
    services.push_back(recorder_);
    services.push_back(keep_excerpts(destinations.bindings));
    for (auto& [route, publisher] : destinations.bindings)
      publisher = telemetry_.traced(std::move(publisher), route.name);
    shown_ = destinations.shown;
    summary_to_errors_ = destinations.standard_output;
    const auto& backend = session_.backend();
    // Jobs come from elsewhere, too, and every daemon ends those that are lost.
    const bool keeps_jobs = options_.loop || destinations.jobs;
    RelayScaling scaling{std::move(store.waker), backend.roster ? backend.roster() : nullptr};
    return Relay(std::move(store.store), std::move(destinations.bindings), relay_options(),
                 system_clock(), *random_, *recorder_,
                 options_.loop
                     ? runtime::reporting_failures(
                           with_saga_retention(runtime::purger_of(session_), backend.saga_store),
                           session_.failures())
                     : nullptr,
                 keeps_jobs ? backend.job_store() : nullptr, schedules(), std::move(scaling));
  }

  /// Requires: there is one binding for each configured route, in their order.
  std::shared_ptr<runtime::ExcerptRecorder> keep_excerpts(std::vector<RouteBinding>& bindings) {
    std::shared_ptr<runtime::ExcerptRecorder> recorder;
    for (std::size_t i = 0; i < bindings.size(); ++i) {
      if (!session_.settings().routes.at(i).keep_excerpts) continue;
      if (!recorder) recorder = std::make_shared<runtime::ExcerptRecorder>(session_, log_);
      auto& [route, publisher] = bindings[i];
      publisher = runtime::keeping_excerpts(std::move(publisher), route.name, recorder);
    }
    return recorder;
  }

  ExitCode close(Relay& relay, ExitCode code) {
    signals_.forget();
    if (const auto closed = relay.close(); !closed && code == ExitCode::ok && !successor_) {
      return console_.fail("relay", closed.error());
    }
    return code;
  }

  // Everything that can be refused is tried while the running relay is still untouched.
  std::optional<ExitCode> reload(Daemon& daemon, Console& console) {
    Setup next{Session(database_), {}};
    auto failed = next.session.open(Needs::store_and_routes, console, overrides_of(options_));
    // A file that has lost its routes by accident must not stop the deliveries.
    const bool needs_route = !session_.settings().routes.empty();
    if (!failed) {
      failed = open_destinations(next.session, needs_route, options_.stdout_is_taken, console,
                                 next.destinations);
    }
    if (!failed) failed = daemon.reload(console);
    if (!failed) successor_ = std::move(next);
    return failed;
  }

  [[nodiscard]] RelayOptions relay_options() const {
    auto options = session_.settings().relay;
    options.worker_dead_after = session_.settings().worker.dead_after;
    const auto source = session_.settings().read.source;
    options.adaptive_polling = source != EventSource::poll && source != EventSource::wal;
    return options;
  }

  [[nodiscard]] RelaySchedules schedules() const {
    RelaySchedules all;
    for (const auto& each : session_.settings().schedules)
      all.schedules.push_back(each.schedule);
    if (!all.schedules.empty()) all.store = session_.backend().schedule_store();
    return all;
  }

  ExitCode pass(Relay& relay) {
    auto report = relay.run_once();
    if (!report) return console_.fail("relay", report.error());
    if (!report->foreign.empty() && !signals_.wait_for(patience_with(*report))) {
      auto again = relay.run_once();
      if (!again) return console_.fail("relay", again.error());
      report->add(std::move(again).value());
    }
    print_summary(*report);
    return exit_code_of(*report);
  }

  static ExitCode exit_code_of(const PassReport& report) {
    const bool later = !report.foreign.empty() || destination_unavailable(report);
    return later ? ExitCode::temporary : ExitCode::ok;
  }

  // One lease time: if the other relay is dead, its partitions are free then.
  milliseconds patience_with(const PassReport& report) const {
    milliseconds longest{0};
    for (const auto& lease : report.foreign)
      longest = std::max(longest, lease.remaining);
    return std::min(longest, session_.settings().relay.lease_time);
  }

  ExitCode drain(Relay& relay) {
    const auto report = relay.drain(session_.settings().max_passes);
    if (!report) return console_.fail("relay", report.error());
    print_summary(report->total);
    // A limit on passes asks for a portion of the work, as a single pass does.
    if (!report->drained && report->passes == session_.settings().max_passes) {
      return exit_code_of(report->total);
    }
    const auto work_left = is_work_left(session_, *report, observer_.paused());
    if (!work_left) return console_.fail("relay", work_left.error());
    return *work_left || !report->total.foreign.empty() ? ExitCode::temporary : ExitCode::ok;
  }

  void log_start(const Daemon& daemon) {
    log_.write(Severity::info, "relay_started",
               {{"name", session_.settings().relay.name},
                {"store", session_.backend().shown_url},
                {"routes", static_cast<std::int64_t>(shown_.size())},
                {"admin", daemon.url()},
                {"metrics", daemon.metrics_url()}});
    log_exposure(session_, log_);
  }

  ExitCode loop(Relay& relay) {
    const auto report = relay.run();
    if (!report) return console_.fail("relay", report.error());
    return log_stop(*report);
  }

  ExitCode log_stop(const LoopReport& report) {
    log_.write(report.clean ? Severity::info : Severity::warning, "relay_stopped",
               {{"clean", report.clean ? "yes" : "no"},
                {"left_in_flight", static_cast<std::int64_t>(report.left_in_flight)}});
    return report.clean ? ExitCode::ok : ExitCode::temporary;
  }

  void print_summary(const PassReport& report) {
    const auto text = options_.json ? summary_json(report, shown_, observer_.paused())
                                    : summary_text(report, shown_, observer_.paused());
    if (summary_to_errors_) {
      console_.note(text);
    } else {
      console_.print(text);
    }
  }

  const RelayCommandOptions& options_;
  const DatabaseOptions& database_;
  const Session& session_;
  Console& console_;
  StopSignals& signals_;
  observe::Log log_;
  runtime::Telemetry telemetry_;
  PauseObserver observer_;
  std::unique_ptr<Random> random_;
  std::shared_ptr<inspect::RouteRecorder> recorder_;
  ShownRoutes shown_;
  bool summary_to_errors_ = false;
  std::optional<Setup> successor_;  // written by the signal thread until `forget`
};

// A reload replaces the relay; listeners, metrics and history stay.
ExitCode run_daemon(const Call<RelayCommandOptions>& options, Setup setup, RelayStore store,
                    Daemon& daemon, Console& console, StopSignals& signals) {
  while (true) {
    RelayRun run(options, setup.session, console, signals);
    const auto code = run.run_loop(std::move(store), std::move(setup.destinations), daemon);
    if (!run.successor() || signals.wait_for(milliseconds(0))) return code;
    setup = std::move(*run.successor());
    store = open_relay_store(setup.session);
  }
}

std::optional<ExitCode> open_relay(const RelayCommandOptions& flags, Console& console, Setup& setup,
                                   RelayStore& store) {
  auto& session = setup.session;
  if (const auto failed = session.open(Needs::store_and_routes, console, overrides_of(flags)))
    return failed;
  if (const auto hardened = harden_process(session); !hardened)
    return console.fail("configuration", hardened.error());
  store = open_relay_store(session);
  if (const auto usable = store.store->check_schema(session.deadline()); !usable) {
    return console.fail("relay", usable.error());
  }
  return open_destinations(session, !flags.loop, flags.stdout_is_taken, console,
                           setup.destinations);
}

}  // namespace

std::variant<RelayLoop, ExitCode> prepare_relay_loop(const Call<RelayCommandOptions>& options,
                                                     Console& console) {
  const auto setup = std::make_shared<Setup>(Setup{Session(options.database), {}});
  const auto store = std::make_shared<RelayStore>();
  if (const auto failed = open_relay(options.flags, console, *setup, *store)) return *failed;
  const auto daemon = std::make_shared<Daemon>(options.database, overrides_of(options.flags));
  const auto kind = options.flags.is_hosted ? Daemon::Kind::hosted_relay : Daemon::Kind::relay;
  if (const auto failed = daemon->start(kind, console)) return *failed;
  return [&options, setup, store, daemon](Console& output, StopSignals& signals) {
    return run_daemon(options, std::move(*setup), std::move(*store), *daemon, output, signals);
  };
}

ExitCode run_relay(const Call<RelayCommandOptions>& options, Console& console) {
  StopSignals signals(options.flags.loop);
  if (options.flags.loop) {
    const auto prepared = prepare_relay_loop(options, console);
    if (const auto* failed = std::get_if<ExitCode>(&prepared)) return *failed;
    return std::get<RelayLoop>(prepared)(console, signals);
  }
  Setup setup{Session(options.database), {}};
  RelayStore store;
  if (const auto failed = open_relay(options.flags, console, setup, store)) return *failed;
  return RelayRun(options, setup.session, console, signals)
      .run_once(std::move(store), std::move(setup.destinations));
}

}  // namespace postrider::cli
