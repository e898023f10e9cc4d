// `App::migrate`, and `App::run`, which gives what has been registered to a runtime.

#include "application/run.hpp"

#include <unistd.h>

#include <fmt/format.h>
#include <functional>
#include <future>
#include <memory>
#include <nlohmann/json.hpp>
#include <postrider/app.hpp>
#include <string>
#include <utility>
#include "config/settings_check.hpp"
#include "runner/thread/thread_runner.hpp"
#include "runtime/assembly/runtime.hpp"
#include "runtime/assembly/sources.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/session/await_database.hpp"
#include "runtime/session/identity_holder.hpp"
#include "runtime/subscribers/registering.hpp"
#include "store/common/schema_change.hpp"

namespace postrider {
namespace {

observe::LogOptions app_log_options(const app_parts::State& state) {
  const auto& settings = state.session.settings();
  auto options = runtime::log_options(settings, settings.log_level,
                                      !state.options.log && ::isatty(STDERR_FILENO) == 1);
  options.writer = state.options.log;
  return options;
}

/// A database that is down is waited for, but one without the tables is an error now.
void check_tables(const runtime::Session& session) {
  const auto usable = session.backend().job_store()->check_schema(session.deadline());
  if (!usable && usable.error().disposition == Disposition::stop) usable.value();
}

/// Repeats `attempt` during an outage. Returns false if `stop` is requested meanwhile.
bool outlast_outage(const std::function<Result<void>()>& attempt, observe::Log& log,
                    const std::stop_token& stop) {
  std::promise<void> stopped;
  const auto future = stopped.get_future();
  const std::stop_callback notify(stop, [&stopped] { stopped.set_value(); });
  const auto wait_for_stop = [&](milliseconds pause) {
    return future.wait_for(pause) == std::future_status::ready;
  };
  return runtime::await_database(attempt, log, wait_for_stop).value();
}

Result<std::size_t> max_transactions_of(const app_parts::State& state) {
  if (state.options.max_transactions > 0) return state.options.max_transactions;
  const auto allowed = tables_of(state.session).first<std::int64_t>("handlers_max_transactions");
  if (!allowed && allowed.error().disposition == Disposition::retry) return allowed.error();
  if (!allowed || !*allowed) return state.session.settings().pool.max_connections;
  return static_cast<std::size_t>(std::max<std::int64_t>(**allowed, 1));
}

/// Returns the limit of the handlers' transactions, or nothing if the app is stopped in an outage.
std::optional<std::size_t> prepare_run(app_parts::State& state) {
  std::size_t max_transactions = 0;
  const auto prepare = [&]() -> Result<void> {
    max_transactions = POSTRIDER_TRY(max_transactions_of(state));
    warn_of_subscriptions(state, POSTRIDER_TRY(state.subscribe(core::RegisteredUntil::started)),
                          *state.log);
    return {};
  };
  // An exception on the thread of `run` ends the service, so even an unknown host is waited for.
  const auto attempt = [&]() -> Result<void> {
    auto done = prepare();
    if (done || done.error().disposition != Disposition::retry) return done;
    return Error{ErrorCode::unavailable, Disposition::retry, done.error().message, "app", ""};
  };
  if (!outlast_outage(attempt, *state.log, state.stop.get_token())) return std::nullopt;
  state.connections.pool().set_limit(max_transactions);
  return max_transactions;
}

void warn_of_widened_subscribers(const app_parts::State& state, observe::Log& log) {
  for (const auto& [job, type] : state.widened_subscribers) {
    log.write(Severity::warning, "subscriber_types_differ",
              {{"job", job},
               {"event_type", type},
               {"detail",
                "this subscriber asks for other types than that of its payload, and reads them all "
                "as that type. Give it a POSTRIDER_STRUCT, or let it take the Event."}});
  }
}

void add_app_worker(app_parts::State& state, runtime::Runtime& work, app_parts::Watchdog& watchdog,
                    std::size_t max_transactions) {
  const auto options = state.worker_options();
  if (options.queues.empty()) return;
  const auto source = state.queues.empty()
                          ? nullptr
                          : runtime::open_task_source(state.session.settings()).value().source;
  app_parts::throw_faults(validate(options, source != nullptr));
  work.scheduler().declare(declared_schedules(state));
  const auto runner = app_runner(state, watchdog, options, max_transactions);
  static_cast<void>(work.add_worker(runner, options, source).value());
}

void add_app_receiver(const app_parts::State& state, runtime::Runtime& work,
                      app_parts::Watchdog& watchdog) {
  const auto& settings = state.session.settings();
  if (state.subscriptions.empty()) return;
  if (!settings.receive.listen.empty()) {
    throw Exception(
        runtime::config_error("an app opens no port. Remove receive.listen, and call "
                              "postrider::claim in your own webhook endpoint."));
  }
  if (!state.has_broker()) return;
  if (settings.receive.consumer.empty())
    throw Exception(
        runtime::config_error("the consumer has no name. Pass the same name to App in all "
                              "replicas, or set receive.consumer."));
  const auto make_handler = [&watchdog]() -> receive::DeliveryHandler {
    return std::bind_front(&app_parts::Watchdog::receive, &watchdog);
  };
  auto options = runtime::receiver_options(settings).value();
  watchdog.watch_receiver(options.concurrency);
  auto source = runtime::open_rotating_source(settings).value();
  runtime::ReceiverParts parts{std::move(options), std::move(source.consumer), make_handler};
  parts.overdue_handlers = [&state] { return state.overdue_handlers.load(); };
  work.add_receiver(std::move(parts));
}

void note_stopped(app_parts::State* state) {
  state->is_sampling = false;
  state->health.stopping();
  state->is_stuck = false;
  state->overdue_handlers = 0;
  state->connections.pool().close_idle();
  state->log.reset();
}

}  // namespace

namespace app_parts {

runtime::Session session_with_routes(const State& state) {
  auto loaded = state.session.loaded();
  loaded.settings.routes = state.all_routes(state.has_broker());
  if (auto& name = loaded.settings.relay.name; name == RelayOptions().name)
    name = runtime::replica_name();
  auto session = state.session;
  session.use(std::move(loaded), state.session.path());
  return session;
}

void warn_of_subscriptions(const State& state, const std::vector<std::string>& unhandled,
                           observe::Log& log) {
  if (state.name().empty() && !state.subscriptions.empty()) {
    log.write(Severity::warning, "app_unnamed",
              {{"detail",
                "this app handles events without a name, so another service could be taken for its "
                "replica. Pass a name to App."}});
  }
  for (const auto& type : unhandled) {
    log.write(Severity::warning, "handler_missing",
              {{"event_type", type},
               {"detail",
                "another version of this app handles this type, so its jobs wait for that version. "
                "If the handler is retired, run `postrider route forget` with --type."}});
  }
}

void add_app_subscribers(State& state, runtime::Runtime& work) {
  auto declared = state.declared;
  if (!state.queues.empty()) declared.jobs = state.all_handlers().jobs();
  work.add_handlers(declared, state.options.relay).value();
}

void add_app_relay(State& state, const runtime::Session& session, runtime::Runtime& work) {
  state.has_routes = !session.settings().routes.empty();
  if (!state.options.relay) return;
  auto destinations = runtime::open_destinations(session, false, std::move(state.publishers));
  throw_faults(destinations.problems);
  std::vector<Route> routes;
  std::ranges::transform(destinations.bindings, std::back_inserter(routes), &RouteBinding::route);
  if (const auto fault = config::fault_of_names(routes, session.settings().retired_routes);
      !fault.empty())
    throw Exception(runtime::config_error(fault));
  destinations.owner = state.relay_owner();
  work.add_relay(runtime::open_relay_store(session), std::move(destinations), *state.sampler);
}

std::string declared_schedules(const State& state) {
  auto declared = nlohmann::json::array();
  for (const auto& each : state.schedules) {
    declared.push_back({{"name", each.name},
                        {"cron", each.cron},
                        {"time_zone", each.time_zone},
                        {"job", each.job},
                        {"queue", each.queue},
                        {"options", nlohmann::json::parse(each.options)},
                        {"payload", each.payload}});
  }
  return declared.dump();
}

JobRunnerFactory app_runner(State& state, Watchdog& watchdog, const WorkerOptions& options,
                            std::size_t max_transactions) {
  auto& pool = state.connections.pool();
  const auto reserve = [&pool](const auto& before_waiting) -> std::shared_ptr<void> {
    try {
      return std::make_shared<HandlerPool::Permit>(pool, before_waiting);
    } catch (const Exception&) {
      return nullptr;
    }
  };
  PooledJobs pooled{state.transactional_jobs, max_transactions, reserve};
  pooled.take_turns = !state.stores && state.connections.dialect() == SqlDialect::sqlite;
  if (!state.subscriptions.empty())
    pooled.names.insert({state.subscriptions.message_job(), state.subscriptions.saga_job()});
  return [&pool, &watchdog, options, pooled, handlers = state.all_handlers()](
             AttemptDesk& desk) -> Result<std::unique_ptr<JobRunner>> {
    auto threads = std::make_unique<ThreadRunner>(handlers, options.concurrency, desk, pooled);
    watchdog.watch_worker(
        [&pool, grace = options.kill_grace, probe = threads->stuck_probe(options)] {
          return probe() || pool.is_stuck(system_clock().steady() - grace);
        });
    return std::unique_ptr<JobRunner>(std::move(threads));
  };
}

Result<void> migrate_store(const State& state, observe::Log& log) {
  const auto migrator = state.session.backend().migrator();
  const auto apply = [&]() -> Result<void> {
    const auto steps =
        POSTRIDER_TRY(migrator->up(std::nullopt, Deadline::after(store::max_schema_change_time)));
    const bool is_new = !steps.empty() && steps.front() == 1;
    if (!is_new || state.session.settings().store_name.empty()) return {};
    return runtime::join_many_stores(state.session);
  };
  // A migration has no useful deadline, so a short query finds a server that does not answer.
  const auto reached = tables_of(state.session).now();
  if (!reached && runtime::may_come_back(reached.error())) return reached.error();
  POSTRIDER_TRY(store::retry_schema_change(apply, {}));
  const auto registry = POSTRIDER_TRY(runtime::register_subscribers(
      state.session, state.declared, core::RegisteredUntil::deployed));
  for (const auto& each : state.declared.subscribers) {
    if (!core::is_name_taken(registry, state.declared.subscribers, each)) continue;
    log.write(Severity::warning, "subscriber_not_registered",
              {{"route", each.name}, {"detail", runtime::taken_name_text()}});
  }
  return {};
}

}  // namespace app_parts

void App::migrate() {
  migrate_until({});
}

void App::migrate_until(const std::stop_token& stop) {
  auto& state = app_parts::State::of(*this);
  observe::Log log(app_log_options(state), system_clock());
  if (state.stores) return migrate_stores(state, log, stop);
  Result<void> last;
  const auto attempt = [&] {
    last = migrate_store(state, log);
    const bool is_locked =
        !last && (last.error().code == ErrorCode::busy || last.error().code == ErrorCode::conflict);
    if (is_locked) last.value();  // It has been retried for long enough, and is no outage.
    return last;
  };
  if (!outlast_outage(attempt, log, stop)) last.value();
}

void App::run(const std::stop_token& stop) {
  auto& state = app_parts::State::before_run(*this);
  const auto ended = std::move(state.run_promise);
  state.run_thread = std::this_thread::get_id();
  state.has_started = true;
  const std::stop_callback forward_to_state(stop, [&state] { state.stop.request_stop(); });
  const std::unique_ptr<app_parts::State, decltype(&note_stopped)> stopping(&state, note_stopped);
  static_cast<void>(
      state.all_routes(state.has_broker()));  // A mistake need not wait for the database.
  state.log = std::make_unique<observe::Log>(app_log_options(state), system_clock());
  auto& log = *state.log;
  runtime::log_configuration_warnings(state.session, log);
  warn_of_widened_subscribers(state, log);
  if (state.stores) return run_stores(state);
  check_tables(state.session);
  const auto max_transactions = prepare_run(state);
  if (!max_transactions) return;
  check_tables(state.session);  // The database may have been down before.
  runtime::check_chosen_store(state.session).value();

  const auto session = session_with_routes(state);
  const auto watchdog = std::make_shared<app_parts::Watchdog>(state);
  service::Runner watching(system_clock());  // It outlives the runtime, which waits for handlers.
  runtime::Runtime work(session, {log, state.metrics, state.health});
  add_app_worker(state, work, *watchdog, *max_transactions);
  add_app_relay(state, session, work);
  add_app_subscribers(state, work);
  add_app_receiver(state, work, *watchdog);
  watching.start(watchdog).value();
  work.add_service(state.sampler);
  work.start().value();
  state.is_sampling = true;
  log.write(Severity::info, "app_started",
            {{"store", session.backend().shown_url},
             {"queue", state.subscriptions.name()},
             {"max_transactions", static_cast<std::int64_t>(*max_transactions)}});
  const std::stop_callback forward(state.stop.get_token(), [&] {
    state.health.stopping();
    work.request_stop();
  });
  work.run().value();
  const bool is_clean = work.close() && work.report().relay.clean && work.report().worker.clean();
  log.write(is_clean ? Severity::info : Severity::warning, "app_stopped",
            {{"clean", is_clean ? "yes" : "no"}});
}

}  // namespace postrider
