#include <postrider/app.hpp>

#include <utility>
#include "application/app_stores.hpp"
#include "application/middleware.hpp"
#include "client/job_request.hpp"
#include "values/rename_check.hpp"

namespace postrider {

using app_parts::call_through;
using app_parts::State;

namespace {

RenameWarnings::Writer rename_log(const State& state) {
  return [&state](const std::string& detail) {
    if (state.log) {
      state.log->write(Severity::warning, RenameWarnings::kind, {{"detail", detail}});
    } else if (state.options.log) {  // Only `run` opens the log, and `run_jobs` does not.
      state.options.log(Severity::warning, RenameWarnings::kind + (": " + detail));
    }
    return state.log || state.options.log;
  };
}

/// Adds the log of renamed members and the middleware.
app_parts::Effect as_handler(const State& state, HandlerInfo::Kind kind, app_parts::Effect effect) {
  effect.apply = [&state, kind, log = rename_log(state), apply = std::move(effect.apply)](
                     void* handle, const Transaction& tx, const Event& event) {
    const RenameWarnings warnings(log);
    return call_through(state.middleware, {kind, event.type, event},
                        [&] { return apply(handle, tx, event); });
  };
  return effect;
}

}  // namespace

JobOutcome app_parts::apply_once(State& state, Attempt& attempt, const Event& event,
                                 const Effect& effect) {
  const auto store = state.store(attempt.store());
  const auto receipt = store->connections.prepare_job(event, attempt);
  auto& transactions = store->job_transactions;
  if (state.middleware.empty())
    return transactions.apply_job(attempt.job(), effect, event, receipt);
  const auto apply = [&](void* handle, const Transaction& tx, const Event& /*same*/) {
    return call_through(state.middleware, {HandlerInfo::Kind::job, attempt.job(), event},
                        [&] { return effect.apply(handle, tx, event); });
  };
  return transactions.apply_job(attempt.job(), {effect.connector, apply}, event, receipt);
}

AppOptions load_config(std::string file) {
  return {.config = std::move(file)};
}

App::App(AppOptions options, const std::string& name)
    : state_(State::create(std::move(options), name)) {}
App::App(AppOptions options) : state_(State::create(std::move(options), std::nullopt)) {}
App::App(App&& other) noexcept = default;

App::~App() {
  State::destroy(state_);
}

App& App::operator=(App&& other) noexcept {
  if (this == &other) return *this;
  State::destroy(state_);
  state_ = std::move(other.state_);
  return *this;
}

App& App::schedule(ScheduledJob definition) {
  State::to_register(*this).schedules.push_back(std::move(definition));
  return *this;
}

void App::choose_events(const std::string& job, std::string_view type,
                        std::vector<std::string>& events) {
  if (events.empty()) events.emplace_back(type);
  if (events.size() > 1 || events.front() != type)
    State::to_register(*this).widened_subscribers[job] = type;
}

void App::choose_variant(const std::string& job, std::vector<std::string> types,
                         std::vector<std::string>& events) {
  if (!events.empty()) {
    throw Exception(runtime::config_error(
        "subscriber '" + job + "' takes a std::variant, which names its events. Remove `events`."));
  }
  events = std::move(types);
}

JobOptions App::with_retries(JobOptions job, const SubscriberOptions& options) {
  if (options.max_attempts) job.max_attempts = options.max_attempts;
  if (options.timeout) job.timeout = options.timeout;
  if (options.backoff || !options.retry_delays.empty()) {
    job.backoff = options.backoff;
    job.retry_delays = options.retry_delays;
  }
  return job;
}

App& App::use(Middleware middleware) {
  State::to_register(*this).middleware.push_back(std::move(middleware));
  return *this;
}

void App::add_middleware_to(const std::string& job) {
  const auto bound = state_->handlers.bindings_.find(job);
  if (bound == state_->handlers.bindings_.end()) return;  // `run` reports the invalid name.
  auto& call = bound->second.call;
  call = [&state = *state_, handler = std::move(call)](const HandlerCall& given) {
    return call_through(state.middleware,
                        {HandlerInfo::Kind::job, given.attempt.job(), *given.task.event},
                        [&] { return handler(given); });
  };
}

App& App::add_subscriber(const JobDefinition& type, const SubscriberOptions& options) {
  auto& state = State::to_register(*this);
  auto defaults = type.defaults();
  defaults.replace.reset();
  defaults.on_failed.reset();  // It may need the key that the subscription adds.
  const auto request = client::request_of(type.name(), defaults);
  state.declared
      .subscribe(request, {options.events, options.ordered, options.renamed_from,
                           options.on_failed ? options.on_failed : type.defaults().on_failed,
                           options.from_beginning})
      .value();
  state.must_subscribe = true;
  return *this;
}

App& App::retire(const std::string& subscriber) {
  State::to_register(*this).declared.retire(subscriber).value();
  return *this;
}

App& App::saga(SagaDefinition definition) {
  auto& state = State::to_register(*this);
  app_parts::wrap_local_steps(definition, state.middleware);
  state.subscriptions.add_saga(std::move(definition));
  state.must_subscribe = true;
  return *this;
}

App& App::route(Route definition, std::unique_ptr<Publisher> publisher) {
  auto& state = State::to_register(*this);
  if (publisher) {
    definition.destination = "app:" + definition.name;  // A replay must not go to any URL instead.
    state.publishers[definition.name] = std::move(publisher);
  }
  state.routes.push_back(std::move(definition));
  return *this;
}

std::vector<Route> App::routes() const {
  auto all = state_->declared.subscribers;
  for (auto& each : state_->all_routes(state_->has_broker()))
    all.push_back(std::move(each.route));
  return all;
}

void App::subscribe() {
  if (!state_->must_subscribe) return;
  for (const auto& each : State::of(*this).all_stores()) {
    if (each->must_subscribe) static_cast<void>(each->subscribe().value());
  }
}

std::string App::store() const {
  const bool is_handler = state_->stores && HandlerScope::current() != nullptr;
  return is_handler ? std::string(HandlerScope::current()->store)
                    : state_->session.settings().store_name;
}

std::string App::metrics() const {
  if (const auto& stores = State::of(*this).stores) return stores->metrics();
  auto text = state_->metrics.text();
  if (state_->is_sampling) text += observe::metrics_text(state_->sampler->snapshot().sample);
  return text;
}

AppHealth App::health() const {
  if (state_->is_stuck) return {false, false, "handlers are stuck"};
  if (state_->stores) return state_->stores->health();
  const auto problem = state_->health.not_ready();
  const auto* const overdue = state_->overdue_handlers > 0 ? "a handler is overdue" : "";
  return {state_->health.live(), !problem, std::string(problem.value_or(overdue))};
}

Handlers& App::handlers_for(const JobDefinition& type,
                            const std::optional<AppConnector>& transaction) {
  auto& state = State::to_register(*this);
  if (transaction) {
    state.connections.check(*transaction);
    state.transactional_jobs.insert(type.name());
  }
  state.queues.insert(type.queue());
  state.declared.definitions.try_emplace(type.name(), client::attempt_options_of(type.defaults()));
  state.handlers.warn_of_rename_ = rename_log(state);
  return state.handlers;
}

void App::add_set_up(const AppConnector& connector, AppConnection::Work work) {
  auto& state = State::to_register(*this);
  auto logging = [&state, set_up = std::move(work)](void* handle, const Transaction& tx) {
    try {
      return set_up(handle, tx);
    } catch (...) {
      if (!state.log) throw;
      state.log->write(Severity::error, "on_connect_failed",
                       {{"detail",
                         "the function of App::on_connect has failed, so handlers wait for a "
                         "connection. App::transact throws its error."}});
      throw;
    }
  };
  state.connections.add_set_up(connector, std::move(logging));
}

App& App::add_saga(app_parts::SagaBinding saga) {
  auto& state = State::to_register(*this);
  const auto connector = saga.store_reply.connector;
  app_parts::SagaHost host;
  host.transact = [&state, connector](const auto& work, const std::stop_token& stop,
                                      bool& is_lost) {
    std::optional<HandlerScope> scope;
    if (HandlerScope::current() == nullptr) scope.emplace(stop);
    state.store()->connections.transact_unguarded(connector, work, is_lost);
  };
  host.log = [&state](Severity severity, std::string_view kind, const auto& fields) {
    observe::Fields line(fields.begin(), fields.end());
    if (state.stores && HandlerScope::current() != nullptr)
      line.emplace_back("store", std::string(HandlerScope::current()->store));
    if (state.log) state.log->write(severity, kind, line);
  };
  host.keeps_errors = state.session.settings().worker.keep_errors;
  const auto resume = [&state, host, run = std::move(saga.run)](Attempt& attempt,
                                                                const Event& event) {
    auto own = host;
    own.around_step = [&](std::string_view step, const std::function<void()>& code) {
      const auto handler = [&] {
        code();
        return JobOutcome::done();
      };
      static_cast<void>(
          call_through(state.middleware, {HandlerInfo::Kind::saga_step, step, event}, handler));
    };
    return run(own, attempt, event);
  };
  handlers_for(saga.job, std::nullopt).bind(saga.job.name(), resume);
  state.subscriptions.add_reply(saga.job.name() + ".reply", std::move(saga.store_reply));
  state.must_subscribe = true;
  return *this;
}

App& App::add_message(const std::string& type, app_parts::Effect effect) {
  State::to_register(*this).subscriptions.add_message(
      type, as_handler(*state_, HandlerInfo::Kind::message, std::move(effect)));
  state_->must_subscribe = true;
  return *this;
}

App& App::add_command(const std::string& type, app_parts::Effect effect) {
  State::to_register(*this).subscriptions.add_command(
      type, as_handler(*state_, HandlerInfo::Kind::command, std::move(effect)));
  state_->must_subscribe = true;
  return *this;
}

void App::transact_with(const AppConnector& connector, const AppConnection::Work& work,
                        std::optional<std::string_view> store_name) {
  if (store_name == "")
    throw Exception(runtime::config_error("transact got an empty name. Pass the name of a store."));
  const auto state = State::of(*this).store(store_name.value_or(""));
  if (state->must_subscribe) {
    // The work may create the application's own tables before `migrate`.
    const auto stored = state->subscribe();
    if (!stored && stored.error().code != ErrorCode::schema_mismatch)
      throw Exception(stored.error());
  }
  state->connections.transact(connector, work);
}

}  // namespace postrider
