#pragma once
/// \file
/// Runs Postrider inside a service: the relay, jobs, schedules, the inbox, sagas, the recovery of
/// crashed jobs and retention. Link the component `app`, or only those that you need, such as
/// `app_postgres`.
///
///     postrider::App app(postrider::load_config(), "shop");
///     app.job(send_mail, [](const Mail& mail) { … });
///     app.on<OrderPlaced>("invoice", [](pqxx::work& tx, const OrderPlaced& order) { … });
///     app.message([](pqxx::work& tx, const OrderPlaced& order) { … });
///     app.saga(fulfil);
///     app.run(stop_token);
///
/// A handler's first parameter may be a transaction: `PGconn*`, `sqlite3*`, `MYSQL*`,
/// `const Transaction&`, or `pqxx::work&` with postrider/app/pqxx.hpp. The app opens it, and
/// commits it with a receipt if the handler succeeds, so what the handler writes takes effect once.
/// The handler must not commit or roll back, and must throw if one of its statements fails.
///
/// Handlers run on several threads at once. One that throws is retried, unless it throws an
/// `Exception` that no retry can mend. It can also return a `JobOutcome`, such as `fail`. A
/// transaction that loses its database uses no attempt.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <postrider/app/binding.hpp>
#include <postrider/client.hpp>
#include <postrider/notice.hpp>
#include <postrider/publisher.hpp>
#include <postrider/route.hpp>
#include <postrider/saga.hpp>
#include <postrider/saga/function.hpp>
#include <postrider/transaction.hpp>
#include <stop_token>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace postrider {

struct AppOptions {
  std::string store = {};  ///< the URL of the database, such as "sqlite:app.db"
  /// Any keys of postrider.toml outside its arrays, such as `{{"worker.concurrency", "20"}}`. These
  /// and `store` take precedence over the file and the environment.
  std::map<std::string, std::string> settings = {};
  /// The configuration file; see `load_config`. If this is not set, neither a file nor the
  /// environment is read.
  std::optional<std::string> config = {};
  /// Switch it off to leave the relaying to another process, which then feeds the handlers too.
  bool relay = true;
  /// Gets each line of the log, one at a time, instead of standard error. It must not block.
  std::function<void(Severity, std::string_view line)> log = {};
  /// How many handlers may be in a transaction at once. The others wait, and the application's own
  /// threads never do. 0 means a quarter of the connections that the server allows, or 1 on SQLite.
  std::size_t max_transactions = 0;
  /// Whether a newly named app takes over the queue and the receipts of the database's unnamed app.
  /// By default it does if the two have the same executable and an event type in common.
  std::optional<bool> replaces_unnamed = {};
  /// What happens to a new event that no subscriber, handler or route matches, while this app reads
  /// the events. It replaces the setting `relay.unrouted`, whose default is `hold`.
  std::optional<Unrouted> unrouted = {};
};

/// Returns options with which an app reads `file` and the environment as the program does. The
/// default is the file that POSTRIDER_CONFIG names, or else postrider.toml if that exists.
[[nodiscard]] AppOptions load_config(std::string file = {});

struct SubscriberOptions {
  /// Types of events, or patterns such as "order.*". The default is the type of the payload.
  std::vector<std::string> events = {};
  bool ordered = true;            ///< It handles the events of one aggregate in order.
  std::string renamed_from = {};  ///< The job's former name, whose waiting work it takes over.
  /// By default, a dead letter holds up its aggregate's later events until it is retried or
  /// discarded. With `skip`, they pass it.
  std::optional<OnFailed> on_failed = {};
  /// These take the place of the same `JobOptions` of the subscriber's job.
  std::optional<int> max_attempts = {};
  std::vector<milliseconds> retry_delays = {};
  std::optional<RetryBackoff> backoff = {};
  std::optional<milliseconds> timeout = {};
  /// When it is first registered, it gets the retained events, before any new one.
  bool from_beginning = false;
};

/// What a middleware is called for.
struct HandlerInfo {
  enum class Kind : std::uint8_t { job, message, command, saga_step };

  Kind kind;              ///< A subscriber is a job.
  std::string_view name;  ///< of the job or the step, or the type of the message or the command
  const Event& event;     ///< For a saga's step, it is Postrider's own, which runs the saga.
};

/// Runs the handler and returns its outcome, or throws its exception.
using NextHandler = std::function<const JobOutcome&()>;
using Middleware = std::function<void(const HandlerInfo& handler, const NextHandler& next)>;

struct AppHealth {
  bool live = true;    ///< False if the work has stalled or handlers hang, so a restart would help.
  bool ready = false;  ///< It runs, and reaches its database and the broker of its inbox.
  std::string problem;  ///< why it is not ready, or else that a message's handler is overdue
};

/// It installs no signal handler and opens no port, and a process may have several apps.
///
/// Errors: every function may throw an `Exception`, with `config_invalid` if it is used wrongly.
/// Thread safety: register everything on one thread before `run`. Any thread may call `transact`,
/// `metrics` and `health`.
///
/// If the configuration has [stores] and chooses none, the app serves all of them. Each handler's
/// transaction is then in the store of its job or event. See docs/operate/stores.md.
///
/// It may be a global. In the child of a `fork` it opens connections of its own, and can `run` if
/// the parent has not. SQLite forbids using a database in the child of a process that runs it.
class App {
 public:
  /// All replicas and versions of a service have the same `name`, and each service has its own. It
  /// is the setting `receive.consumer`, which must not say otherwise.
  ///
  /// Connects nothing. Errors: every problem of the configuration at once.
  App(AppOptions options, const std::string& name);
  /// The name is `receive.consumer`, or else "app".
  explicit App(AppOptions options);
  /// If another thread is in `run`, this stops it and waits for the grace periods.
  ~App();
  App(App&& other) noexcept;
  App& operator=(App&& other) noexcept;

  /// Runs the jobs of `type`, and serves its queue unless `worker.queues` is set. Apart from the
  /// transaction, the handler takes and returns what postrider/handlers.hpp lists.
  template <class Payload, handler_parts::HasSignature Function>
  App& job(const JobType<Payload>& type, Function handler) {
    using Taken = app_parts::Taken<Function>;
    if constexpr (!app_parts::check_job(handler_parts::Given<Function>())) {
    } else if constexpr (!app_parts::is_transactional<Taken>) {
      handlers_for(type, std::nullopt).bind(type, std::move(handler));
      add_middleware_to(type.name());
    } else if constexpr (app_parts::check_transaction<Function>()) {
      handlers_for(type, app_parts::DriverOf<Function>::connector)
          .bind(type, app_parts::in_transaction(*state_, std::move(handler), Taken()));
    }
    return *this;
  }

  /// Runs the job once for each of its events in this database's outbox, as `job` would. Any number
  /// of jobs can subscribe to one event. The job's name is the subscriber's identity.
  template <class Payload, handler_parts::HasSignature Function>
  // NOLINTNEXTLINE(performance-unnecessary-value-param): only a typed event changes the options.
  App& on(const JobType<Payload>& type, Function handler, SubscriberOptions options = {}) {
    if constexpr (IntegrationEvent<Payload>) {
      choose_events(type.name(), event_name<Payload>(), options.events);
    }
    const JobType<Payload> subscriber(type.name(), with_retries(type.defaults(), options));
    return add_subscriber(subscriber, options).job(subscriber, std::move(handler));
  }
  /// The same for a job with the default options.
  template <JobPayload Payload, handler_parts::HasSignature Function>
  App& on(const std::string& name, Function handler, SubscriberOptions options = {}) {
    return on(JobType<Payload>(name), std::move(handler), std::move(options));
  }
  /// The same for several types of events, which keep their order among each other. The handler
  /// takes the `std::variant` as its payload. Requires: `options.events` is empty.
  template <EventVariant Events, handler_parts::HasSignature Function>
  App& on(const std::string& name, Function handler, SubscriberOptions options = {}) {
    static_assert(app_parts::takes_variant<Events>(app_parts::Taken<Function>()),
                  "POSTRIDER: the handler takes another payload than the std::variant of `on`.");
    choose_variant(name, EventTypes<Events>::names(), options.events);
    return on(JobType<JsonText>(name), std::move(handler), std::move(options));
  }
  /// Ends the subscription of this job once no process has it. Its earlier jobs remain.
  App& retire(const std::string& subscriber);

  /// Enqueues the job once at each time of `cron`, however many replicas run. The schedule has the
  /// job's name, and ends when no replica declares it any more.
  template <class Payload>
  App& schedule(const JobType<Payload>& type, const Cron& cron,
                const std::type_identity_t<Payload>& payload = {}) {
    return schedule(scheduled_job(type.name(), cron, type, payload));
  }
  App& schedule(ScheduledJob definition);

  /// Handles the events of one type once, in the order of each aggregate. The handler takes
  /// `(transaction, const T&)`, and then the `const Event&` if it needs the id or the headers.
  /// The events come from the broker of [receive], or without one from this database's outbox.
  template <handler_parts::HasSignature Function>
  App& message(Function handler) {
    if constexpr (app_parts::check_event_handler<Function>())
      message(type_of<Function>(), std::move(handler));
    return *this;
  }
  /// The same for a named type, or with "*" for all others. `T` may also be `Event` or `JsonText`.
  template <handler_parts::HasSignature Function>
  App& message(const std::string& type, Function handler) {
    if constexpr (app_parts::check_event_handler<Function>())
      add_message(type, app_parts::message_effect(std::move(handler)));
    return *this;
  }

  /// Runs the sagas of `type` as a function; see postrider/saga/function.hpp.
  template <class Input, class Output, class Function>
  App& saga(const SagaType<Input, Output>& type, Function function) {
    return add_saga(bind_saga(type, std::move(function)));
  }
  /// Orchestrates one version of a saga. Its local steps get a connection of the C library.
  App& saga(SagaDefinition definition);

  /// Answers a command of a saga once; see postrider/saga/participant.hpp. The handler takes what
  /// that of a message takes, and returns a `StepAnswer`, or nothing for a success.
  template <handler_parts::HasSignature Function>
  App& command(Function handler) {
    if constexpr (app_parts::check_event_handler<Function>())
      add_command(type_of<Function>(),
                  app_parts::command_effect(CommandKind::action, std::move(handler)));
    return *this;
  }
  /// The same for a compensation, whose handler runs only if the step's command took effect.
  template <handler_parts::HasSignature Function>
  App& undo(Function handler) {
    if constexpr (app_parts::check_event_handler<Function>())
      add_command(type_of<Function>(),
                  app_parts::command_effect(CommandKind::undo, std::move(handler)));
    return *this;
  }
  /// Answers the question that a step declares with `ask`.
  template <IntegrationEvent Question>
  App& answers() {
    return add_command(
        std::string(event_name<Question>()),
        app_parts::command_effect(CommandKind::question, [](const Transaction&, const Event&) {}));
  }

  /// Calls `set_up(transaction)` once on each new connection whose handlers take that type of
  /// transaction, and commits. It can prepare statements and change the session's settings.
  /// If it throws, the handler waits for another connection without using an attempt.
  ///
  /// Thread safety: it is called by several threads at once.
  template <handler_parts::HasSignature Function>
  App& on_connect(Function set_up) {
    if constexpr (app_parts::check_transaction<Function>()) {
      using Driver = app_parts::DriverOf<Function>;
      add_set_up(Driver::connector, [call = std::move(set_up)](void* open, const Transaction& tx) {
        static_cast<void>(call_work(call, Driver::handle(open, tx)).value());
        return true;
      });
    }
    return *this;
  }

  /// Calls `middleware` around every handler, and around each step and undo of a saga that runs in
  /// this app. The first one added is the outermost. It runs on the handler's thread, inside its
  /// transaction, and must call `next` once. The handler's exception counts even if the middleware
  /// catches it, and one of the middleware counts like the handler's. With a `Completion`, `next`
  /// returns when the handler does.
  App& use(Middleware middleware);

  /// Adds a route to those of the configuration. It leads to `publisher`, or else to its URL.
  App& route(Route definition, std::unique_ptr<Publisher> publisher = nullptr);
  /// Returns all routes, with the job routes "app.message" and "app.saga" that feed the handlers.
  /// With a name, they are "app.NAME.message" and "app.NAME.saga", unless it replaces an unnamed
  /// app.
  /// A configured route with one of these names takes its place. Destinations may hold secrets.
  [[nodiscard]] std::vector<Route> routes() const;

  /// Creates or upgrades Postrider's tables, as `postrider migrate` does. Replicas may all call it.
  /// It also registers the subscribers that have been added so far.
  /// It waits out an outage. With many stores, it throws only for a mistake that concerns all of
  /// them, and leaves those that fail or appear later to `run`.
  void migrate();
  /// The same, but it throws the outage's error if `stop` is requested meanwhile.
  void migrate_until(const std::stop_token& stop);

  /// Stores the handlers' routes in the database. Every event that is written afterwards reaches
  /// them, whichever relay reads it. `run` and `transact` begin with this, so call it only if you
  /// write on a connection of your own before the app is ready.
  void subscribe();

  /// Calls `work(transaction)` on one of the handlers' connections, commits, and returns its value.
  /// An exception or a failed `Result` rolls back, and is thrown.
  template <handler_parts::HasSignature Work>
  auto transact(Work work) {
    return transact_in(std::nullopt, work);
  }
  /// The same in one of many stores. A handler's own thread need not name its store.
  template <handler_parts::HasSignature Work>
  auto transact(std::string_view store_name, Work work) {
    return transact_in(store_name, work);
  }

  /// Returns the name of the store whose handler runs on this thread, or of the only store. It is
  /// empty without [stores].
  [[nodiscard]] std::string store() const;

  /// Works until `stop` is requested, and waits out outages. Running jobs then get `worker.grace`,
  /// before their own stop tokens are set, and a second later their transactions are ended. It
  /// returns when all handlers have. Call it once.
  ///
  /// Errors: only what an operator must fix, such as a missing migration, a wrong password, or
  /// a name that another service's app has taken.
  void run(const std::stop_token& stop = {});

  /// Returns the body for /metrics, in Prometheus' text format. Blocking: for at most 2 seconds.
  [[nodiscard]] std::string metrics() const;
  /// Blocking: never.
  [[nodiscard]] AppHealth health() const;

 private:
  friend class app_parts::State;

  template <class Function>
  static std::string type_of() {
    static_assert(IntegrationEvent<app_parts::PayloadOf<Function>>,
                  "POSTRIDER: the second parameter is a type described by POSTRIDER_EVENT.");
    return std::string(event_name<app_parts::PayloadOf<Function>>());
  }

  template <class Work>
  auto transact_in(std::optional<std::string_view> store_name, Work& work) {
    if constexpr (app_parts::check_transaction<Work>()) {
      using Driver = app_parts::DriverOf<Work>;
      std::optional<typename AsResult<app_parts::Returned<Work>>::type> result;
      const auto call = [&](void* open, const Transaction& tx) {
        return result.emplace(call_work(work, Driver::handle(open, tx))).ok();
      };
      transact_with(Driver::connector, call, store_name);
      return std::move(*result).value();
    }
  }

  Handlers& handlers_for(const JobDefinition& type, const std::optional<AppConnector>& transaction);
  void choose_events(const std::string& job, std::string_view type,
                     std::vector<std::string>& events);
  static void choose_variant(const std::string& job, std::vector<std::string> types,
                             std::vector<std::string>& events);
  static JobOptions with_retries(JobOptions job, const SubscriberOptions& options);
  void add_middleware_to(const std::string& job);
  App& add_subscriber(const JobDefinition& type, const SubscriberOptions& options);
  void add_set_up(const AppConnector& connector, AppConnection::Work work);
  App& add_saga(app_parts::SagaBinding saga);
  App& add_message(const std::string& type, app_parts::Effect effect);
  App& add_command(const std::string& type, app_parts::Effect effect);
  void transact_with(const AppConnector& connector, const AppConnection::Work& work,
                     std::optional<std::string_view> store_name);

  std::unique_ptr<app_parts::State> state_;
};

}  // namespace postrider
