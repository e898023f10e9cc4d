#include <algorithm>
#include <atomic>
#include <mutex>
#include <stop_token>

#include <fmt/format.h>
#include <unistd.h>

#include <postrider/relay.hpp>

#include <functional>
#include "base/allocator.hpp"
#include "cli/every_store.hpp"
#include "cli/identity_holder.hpp"
#include "cli/session.hpp"
#include "daemon/daemon.hpp"
#include "daemon/hardening.hpp"
#include "daemon/start_check.hpp"
#include "daemon/stop_signals.hpp"
#include "features/relay/commands.hpp"
#include "features/relay/relay_backlog.hpp"
#include "features/relay/relay_loop.hpp"
#include "features/relay/relay_summary.hpp"
#include "observe/log.hpp"
#include "runtime/adoption/adopted_rows.hpp"
#include "runtime/assembly/runtime.hpp"
#include "runtime/excerpts/excerpt_recorder.hpp"
#include "runtime/housekeeping/housekeeping.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/monitoring/service_reporter.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/removed_routes.hpp"
#include "runtime/stores/identity_claims.hpp"

namespace postrider::cli {
namespace {

using runtime::Destinations;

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
  PauseObserver(Observer& next, PausedRoutes& paused) : next_(next), paused_(paused) {}

  void notice(const Notice& notice) override {
    next_.notice(notice);
    if (notice.kind == NoticeKind::route_paused) paused_[notice.route] = notice.code;
    if (notice.kind == NoticeKind::route_resumed) paused_.erase(notice.route);
    if (notice.kind == NoticeKind::route_stopped) paused_[notice.route] = "blocked";
  }

 private:
  Observer& next_;
  PausedRoutes& paused_;
};

/// A configuration that has been checked and is ready to run.
struct Setup {
  Session session;
  Destinations destinations;
  StartCheck start = {};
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
             system_clock()) {}

  /// One pass, or a drain.
  CommandResult run_once(RelayStore store, Destinations destinations) {
    runtime::log_configuration_warnings(session_, log_);
    shown_ = destinations.shown;
    summary_to_errors_ = destinations.standard_output;
    runtime::Telemetry telemetry(session_.settings(), log_, session_.failures());
    PauseObserver observer(telemetry, paused_);
    service::Runner runner(system_clock(), runtime::service_reporter(log_, session_.failures()));
    constexpr milliseconds count_timeout{1000};  // A short run must not wait for a large table.
    service::Services services{runtime::removed_routes_service(session_, log_, count_timeout)};
    runtime::AssembledRelay assembled({session_, log_, telemetry, observer, false},
                                      std::move(store), std::move(destinations), services);
    POSTRIDER_TRY(housekeeping::register_single_pass(session_));
    POSTRIDER_TRY(telemetry.start());
    POSTRIDER_TRY(runner.start(std::move(services)));
    auto& relay = assembled.relay();
    signals_.on_stop([&relay] { relay.request_stop(); });
    const auto moved = runtime::move_adopted_rows(
        session_, std::bind_front(&StopSignals::wait_for, &signals_), log_);
    const auto code = close(assembled, options_.drain ? drain(relay) : pass(relay));
    if (!moved && code == ExitCode::ok) return moved.error();
    return code;
  }

  /// Returns false if a signal came first.
  Result<bool> await_database(StartCheck& start, Daemon& daemon) {
    return start.finish(session_, log_, daemon.monitor().health(), signals_);
  }

  /// Until a stop, or a reload; after a reload `successor` is set.
  CommandResult run_loop(RelayStore store, Destinations destinations, Daemon& daemon) {
    shown_ = destinations.shown;
    keep_freed_memory(session_.settings().relay.batch_bytes);
    auto& monitor = daemon.monitor();
    runtime::Runtime work(session_, {log_, monitor.metrics(), monitor.health()});
    work.add_relay(std::move(store), std::move(destinations), monitor.sampler());
    log_start(daemon);
    POSTRIDER_TRY(work.start());
    end_at_signal(daemon, [&work] { work.request_stop(); });
    const auto ran = work.run();
    if (!ran) return close(work, ran.error());
    return close(work, log_stop(work.report().relay, "relay_stopped", log_));
  }

  [[nodiscard]] std::optional<Setup>& successor() { return successor_; }

 private:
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

  /// Reports a failure of the run first, because closing may take a while.
  template <class Closable>
  ExitCode close(Closable& relay, CommandResult ran) {
    const auto code = console_.report(about("relay", std::move(ran)));
    signals_.forget();
    const auto closed = relay.close();
    return code != ExitCode::ok || successor_ ? code : console_.report(about("relay", closed));
  }

  // Everything that can be refused is tried while the running relay is still untouched.
  CliResult<void> reload(Daemon& daemon, Console& console) {
    Setup next{Session(database_), {}};
    POSTRIDER_TRY(next.session.open(Needs::store_and_routes, console, overrides_of(options_)));
    // A file that has lost its routes by accident must not stop the deliveries.
    const bool needs_route = !session_.settings().routes.empty();
    next.destinations =
        POSTRIDER_TRY(open_destinations(next.session, needs_route, options_.stdout_is_taken));
    POSTRIDER_TRY(about("routes", runtime::check_routes_may_start(next.session)));
    POSTRIDER_TRY(daemon.reload(console));
    next.destinations.is_reloaded = true;
    successor_ = std::move(next);
    return {};
  }

  CommandResult pass(Relay& relay) {
    auto report = POSTRIDER_TRY(relay.run_once());
    if (!report.foreign.empty() && !signals_.wait_for(patience_with(report))) {
      auto again = POSTRIDER_TRY(relay.run_once());
      report.add(std::move(again));
    }
    print_summary(report);
    return exit_code_of(report);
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

  CommandResult drain(Relay& relay) {
    const auto report = POSTRIDER_TRY(relay.drain(session_.settings().max_passes));
    print_summary(report.total);
    // A limit on passes asks for a portion of the work, as a single pass does.
    if (!report.drained && report.passes == session_.settings().max_passes) {
      return exit_code_of(report.total);
    }
    const auto work_left = POSTRIDER_TRY(is_work_left(session_, report, paused_));
    return work_left || !report.total.foreign.empty() ? ExitCode::temporary : ExitCode::ok;
  }

  void log_start(const Daemon& daemon) {
    log_.write(Severity::info, "relay_started",
               {{"name", session_.settings().relay.name},
                {"store", session_.backend().shown_url},
                {"routes", static_cast<std::int64_t>(shown_.size())},
                {"admin", daemon.url()},
                {"metrics", daemon.metrics_url()}});
    log_exposure(session_, log_);
    if (!session_.settings().routes.empty()) return;
    log_.write(Severity::warning, "no_route",
               {{"detail",
                 "no route is configured, so this relay delivers no events. It recovers jobs, "
                 "fires schedules and applies retention."}});
  }

  void print_summary(const PassReport& report) {
    const auto text = options_.json ? summary_json(report, shown_, paused_)
                                    : summary_text(report, shown_, paused_);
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
  PausedRoutes paused_;
  ShownRoutes shown_;
  bool summary_to_errors_ = false;
  std::optional<Setup> successor_;  // written by the signal thread until `forget`
};

// A reload replaces the relay; listeners, metrics and history stay.
CommandResult run_daemon(const Call<RelayCommandOptions>& options, Setup setup, RelayStore store,
                         Daemon& daemon, Console& console, StopSignals& signals) {
  while (true) {
    RelayRun run(options, setup.session, console, signals);
    const bool reached = POSTRIDER_TRY(run.await_database(setup.start, daemon));
    if (!reached) return ExitCode::ok;
    const auto code =
        POSTRIDER_TRY(run.run_loop(std::move(store), std::move(setup.destinations), daemon));
    if (!run.successor() || signals.wait_for(milliseconds(0))) return code;
    setup = std::move(*run.successor());
    store = runtime::open_relay_store(setup.session);
  }
}

CliResult<void> open_relay(const RelayCommandOptions& flags, Setup& setup, RelayStore& store) {
  auto& session = setup.session;
  POSTRIDER_TRY(about("configuration", harden_process(session)));
  store = runtime::open_relay_store(session);
  const auto check = [tables = store.store.get()](const Session& own) {
    return tables->check_schema(own.deadline());
  };
  POSTRIDER_TRY(flags.loop ? setup.start.begin(session, check) : check(session));
  POSTRIDER_TRY(check_chosen_store(session));
  setup.destinations =
      POSTRIDER_TRY(open_destinations(session, !flags.loop, flags.stdout_is_taken));
  return {};
}

/// The pass itself reports the stores that fail.
void look_at_all_stores(const DatabaseOptions& database, runtime::IdentityClaims& identities) {
  Transcript unheard;
  Console quiet(unheard);
  static_cast<void>(for_every_store(database, {}, quiet, [&](const Session& session, Console&) {
    return identities.look_at(session) ? ExitCode::ok : ExitCode::unavailable;
  }));
}

CommandResult relay_once(const Call<RelayCommandOptions>& options, Console& console,
                         StopSignals& signals) {
  std::stop_source stop;
  signals.on_stop([stop]() mutable { stop.request_stop(); });
  std::atomic<bool> output_is_taken = false;
  const EveryStore how{.needs = Needs::store_and_routes,
                       .json = options.flags.json,
                       .overrides = overrides_of(options.flags),
                       .output_is_taken = &output_is_taken};
  runtime::IdentityClaims identities;
  std::once_flag surveyed;
  const auto survey = [&]() -> Result<void> {
    std::call_once(surveyed, [&] { look_at_all_stores(options.database, identities); });
    return {};
  };
  const auto work = [&](const Session& session, Console& own) -> CommandResult {
    Setup setup{session, {}};
    RelayStore store;
    POSTRIDER_TRY(open_relay(options.flags, setup, store));
    if (session.settings().pool.serves_many_stores)
      POSTRIDER_TRY(identities.claim(session, survey));
    if (setup.destinations.standard_output) output_is_taken = true;
    StopSignals forwarded(StopSignals::Forwarded{});
    const std::stop_callback forward(stop.get_token(), [&] { forwarded.forward_stop(); });
    return RelayRun(options, setup.session, own, forwarded)
        .run_once(std::move(store), std::move(setup.destinations));
  };
  return for_every_store(options.database, how, console, work);
}

}  // namespace

Failure no_route_failure() {
  return Failure(ExitCode::config,
                 "no route is configured. Use --to or POSTRIDER_TO, or add a [[routes]] table "
                 "with name and to, or with name, job and queue.",
                 "configuration");
}

CliResult<Destinations> open_destinations(const Session& session, bool needs_route,
                                          bool stdout_is_taken) {
  const auto& settings = session.settings();
  if (needs_route && settings.routes.empty()) return no_route_failure();
  POSTRIDER_TRY(about("configuration", runtime::check_telemetry(session.settings())));
  if (std::ranges::any_of(settings.routes, &config::RouteSettings::keep_excerpts))
    POSTRIDER_TRY(about("routes.keep_excerpts", runtime::check_excerpt_table(session)));
  auto destinations = runtime::open_destinations(session, stdout_is_taken);
  if (!destinations.problems.empty()) return failure_of(ExitCode::config, destinations.problems);
  return destinations;
}

ExitCode log_stop(const LoopReport& report, std::string_view kind, observe::Log& log) {
  log.write(report.clean ? Severity::info : Severity::warning, kind,
            {{"clean", report.clean ? "yes" : "no"},
             {"left_in_flight", static_cast<std::int64_t>(report.left_in_flight)}});
  return report.clean ? ExitCode::ok : ExitCode::temporary;
}

CliResult<RelayLoop> prepare_relay_loop(const Call<RelayCommandOptions>& options,
                                        Console& console) {
  const auto setup = std::make_shared<Setup>(Setup{Session(options.database), {}});
  const auto store = std::make_shared<RelayStore>();
  POSTRIDER_TRY(setup->session.load(Needs::store_and_routes, console, overrides_of(options.flags)));
  const bool many = setup->session.has_many_stores();
  if (!many) {
    POSTRIDER_TRY(setup->session.open_loaded(Needs::store_and_routes, console));
    POSTRIDER_TRY(open_relay(options.flags, *setup, *store));
  }
  const auto daemon = std::make_shared<Daemon>(options.database, overrides_of(options.flags));
  const auto kind = options.flags.is_hosted ? Daemon::Kind::hosted_relay : Daemon::Kind::relay;
  POSTRIDER_TRY(daemon->start(kind, console));
  return RelayLoop([&options, setup, store, daemon, many](Console& output, StopSignals& signals) {
    if (many) return relay_many_stores(*daemon, options.flags.stdout_is_taken, output, signals);
    return run_daemon(options, std::move(*setup), std::move(*store), *daemon, output, signals);
  });
}

CommandResult run_relay(const Call<RelayCommandOptions>& options, Console& console) {
  StopSignals signals(options.flags.loop);
  if (!options.flags.loop) return relay_once(options, console, signals);
  const auto loop = POSTRIDER_TRY(prepare_relay_loop(options, console));
  return loop(console, signals);
}

}  // namespace postrider::cli
