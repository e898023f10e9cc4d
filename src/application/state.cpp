#include "application/state.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include "application/app_stores.hpp"
#include "config/stores.hpp"
#include "config/suggestion.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/problems/assessment.hpp"
#include "runtime/routes/health_report.hpp"
#include "values/name_check.hpp"

namespace postrider::app_parts {
namespace {

/// The loader trusts the keys of its overrides, which the program takes from its flags.
void check_setting(const std::string& name) {
  std::vector<std::string> known;
  for (const auto& key : config::all_keys()) {
    auto full = config::full_name(key);
    if (!full.starts_with("routes.") && !full.starts_with("schedules."))
      known.push_back(std::move(full));
  }
  if (std::ranges::count(known, name) > 0) return;
  const auto near = config::nearest(name, known);
  throw Exception(runtime::config_error(fmt::format(
      "AppOptions::settings has no key '{}'. {}", name,
      near ? "Did you mean " + *near + "?" : "Name a key of postrider.toml outside its arrays.")));
}

/// Either name may own a queue and receipts, so neither can silently win.
void set_app_name(runtime::Session& session, const std::string& name) {
  check_name("the app's name", name, EventLimits().name_bytes).value();
  auto loaded = session.loaded();
  auto& receive = loaded.settings.receive;
  if (receive.renamed_from.empty()) receive.consumer = name;
  const auto configured = std::exchange(receive.given_consumer, name);
  if (!configured.empty() && configured != name) {
    throw Exception(runtime::config_error(
        fmt::format("the app is named '{}', but receive.consumer is '{}'. Keep the name under "
                    "which this service has run, and remove the other.",
                    name, configured)));
  }
  session.use(std::move(loaded), session.path());
}

runtime::Session open_session(const AppOptions& options, const std::optional<std::string>& name) {
  config::LoadRequest request;
  request.worker = request.receiver = true;
  for (const auto& [key, value] : options.settings) {
    check_setting(key);
    request.overrides.push_back({key, value, "AppOptions::settings"});
  }
  if (options.unrouted) {
    request.overrides.push_back(
        {"relay.unrouted", std::string(to_string(*options.unrouted)), "AppOptions::unrouted"});
  }
  if (!options.store.empty())
    request.overrides.push_back({"store", options.store, "AppOptions::store"});
  runtime::Session session;
  if (options.config) {
    session.read(*options.config, std::move(request));
  } else {
    request.environment = [](std::string_view) { return std::optional<std::string>(); };
    session.use(config::load(request), std::nullopt);
  }
  throw_faults(session.loaded().problems);
  if (name) set_app_name(session, *name);
  if (session.has_many_stores()) return session;
  if (session.settings().store.empty()) {
    throw Exception(
        runtime::config_error("no database is specified. Set AppOptions::store, or use "
                              "load_config() with DATABASE_URL or a postrider.toml."));
  }
  session.open_backend().value();
  session.check_backend().value();
  runtime::check_telemetry(session.settings()).value();
  return session;
}

void append_route(std::vector<config::RouteSettings>& all, const Route& route) {
  auto faults = validate(route);
  for (const auto& other : all) {
    if (conflict(route, other.route))
      faults.push_back(fmt::format(
          "the routes '{}' and '{}' have the same name or create the same job. Remove one.",
          other.route.name, route.name));
  }
  throw_faults(faults);
  all.emplace_back().route = route;
}

}  // namespace

void throw_faults(const std::vector<std::string>& faults) {
  if (!faults.empty())
    throw Exception(runtime::config_error(fmt::format("{}", fmt::join(faults, "\n"))));
}

void throw_faults(const std::vector<config::Problem>& problems) {
  std::vector<std::string> faults;
  faults.reserve(problems.size());
  for (const auto& problem : problems)
    faults.push_back(problem.origin + ": " + problem.message);
  throw_faults(faults);
}

State::State(AppOptions given, const std::optional<std::string>& name)
    : options(std::move(given)),
      is_named_in_code(name.has_value()),
      session(open_session(options, name)) {
  handlers.classify(outcome_of_thrown);
  if (session.has_many_stores()) stores = std::make_shared<AppStores>(*this);
}

State::State(const State& all, runtime::Session store)
    : options(all.options),
      is_named_in_code(all.is_named_in_code),
      session(std::move(store)),
      connections(session, all.connections),
      handlers(all.handlers),
      queues(all.queues),
      schedules(all.schedules),
      routes(all.routes),
      declared(all.declared),
      must_subscribe(all.must_subscribe.load()),
      sampler(make_sampler(&all.stores->sampling())) {
  subscriptions.copy_handlers(all.subscriptions);
  for (auto& route : routes)
    config::put_store_name(route.destination, session.settings().store_name);
}

std::shared_ptr<State> State::store(std::string_view store_name) {
  if (!stores) {
    if (store_name.empty() || store_name == session.settings().store_name)
      return {std::shared_ptr<State>(), this};
    throw Exception(runtime::config_error(
        "this app serves one store, and another was named. Configure [stores] without store_name, "
        "or leave out the name."));
  }
  if (store_name.empty() && HandlerScope::current() != nullptr)
    store_name = HandlerScope::current()->store;
  if (!store_name.empty()) return stores->open(std::string(store_name));
  throw Exception(runtime::config_error(
      "this app has many stores, and no handler runs on this thread. Pass the store's name to "
      "transact."));
}

std::vector<std::shared_ptr<State>> State::all_stores() {
  if (!stores) return {store()};
  std::vector<std::shared_ptr<State>> all;
  for (const auto& each : stores->names())
    all.push_back(stores->open(each));
  return all;
}

State& State::before_run(App& app) {
  if (!app.state_->has_started) return of(app);
  throw Exception(
      runtime::config_error("this app has been started. Register everything before run(), and make "
                            "a new app to run again."));
}

State& State::to_register(App& app) {
  auto& state = before_run(app);
  if (state.stores) state.stores->close_all();
  return state;
}

std::shared_ptr<observe::Sampler> State::make_sampler(observe::SampledStores* others) const {
  if (session.has_many_stores()) return nullptr;
  const auto& settings = session.settings();
  const auto& backend = session.backend();
  const auto add_figures = [this, limits = runtime::Limits{settings.alerts}](
                               const std::shared_ptr<Database>& database, Deadline deadline,
                               observe::Sample& sample) {
    sample.needs_relay = has_routes || observe::has_relay_work(sample.status);
    Tables tables(*database, deadline);
    if (auto routes = inspect::read_route_health(tables)) sample.route_health = *std::move(routes);
    // An App lacks the program's readers of backlogs, so it judges the inbox by its census.
    auto with_inbox = sample;
    for (const auto& stored : sample.inbox) {
      with_inbox.backlogs.push_back(
          {.feature = "inbox", .name = stored.consumer, .failed = stored.failed});
    }
    sample.problems = runtime::assess(with_inbox, limits).problems;
  };
  const observe::SamplerOptions sampling{settings.metrics.sample_interval,
                                         settings.relay.store_timeout,
                                         nullptr,
                                         backend.database(),
                                         &metrics,
                                         add_figures,
                                         others};
  return std::make_shared<observe::Sampler>(backend.operations(), backend.job_operations(),
                                            sampling, system_clock());
}

std::vector<config::RouteSettings> State::all_routes(bool with_broker) const {
  auto all = session.settings().routes;
  for (const auto& route : routes)
    append_route(all, route);
  for (const auto& route : subscriptions.routes(with_broker)) {
    const auto replaces = [&](const auto& each) { return each.route.name == route.name; };
    if (std::ranges::none_of(all, replaces)) append_route(all, route);
  }
  return all;
}

Handlers State::all_handlers() {
  auto all = handlers;
  // Whether a named app replaces the unnamed one can differ from store to store.
  std::set<std::string> app_names{subscriptions.name()};
  if (stores) app_names.insert(unnamed_app);
  for (const auto& app : app_names) {
    all.bind(app + ".message",
             [this](const Event& event) { return store()->subscriptions.run_message(event); });
    all.bind(app + ".saga",
             [this](const Event& event) { return store()->subscriptions.run_saga(event); });
  }
  throw_faults(all.validate());
  return all;
}

WorkerOptions State::worker_options() const {
  auto worker = session.settings().worker;
  // The configured queues may be meant for another process with the same file.
  if (queues.empty()) worker.queues.clear();
  auto wanted = queues;
  for (const auto& schedule : schedules) {
    if (handlers.check_job(schedule.job)) wanted.insert(schedule.queue);
  }
  if (!session.settings().worker_queues.empty()) wanted.clear();
  if (!subscriptions.empty() || (queues.empty() && !schedules.empty()))
    wanted.insert(subscriptions.name());
  for (const auto& queue : wanted) {
    if (std::ranges::count(worker.queues, queue, &QueueShare::queue) > 0) continue;
    worker.queues.push_back({queue});
    for (const auto& limit : session.settings().worker_queue_concurrency) {
      if (limit.starts_with(queue + "="))
        worker.queues.back().concurrency = std::stoul(limit.substr(queue.size() + 1));
    }
  }
  return worker;
}

}  // namespace postrider::app_parts
