#pragma once
/// \file
/// What has been registered with an `App`, and what follows from that and its configuration.

#include <atomic>
#include <future>
#include <map>
#include <memory>
#include <postrider/app.hpp>
#include <set>
#include <string>
#include <thread>
#include <vector>
#include "application/subscriptions.hpp"
#include "core/routes/registration.hpp"
#include "observe/health.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "observe/sampler.hpp"
#include "runtime/subscribers/declarations.hpp"

namespace postrider::app_parts {

class AppStores;

/// With [stores], the app's own state has no database, and each store has another state.
class State {
 public:
  State(AppOptions given, const std::optional<std::string>& name);
  /// Makes the state of one store. Ownership: borrows `all`.
  State(const State& all, runtime::Session store);

  [[nodiscard]] static std::unique_ptr<State> create(AppOptions given,
                                                     const std::optional<std::string>& name);
  /// Ends `run` first. It leaves a state alone that another thread or process still uses.
  static void destroy(std::unique_ptr<State>& state);
  /// The first call in the child of a fork replaces everything that has a connection.
  [[nodiscard]] static State& of(const App& app);
  /// The same, but it throws if the app has been started.
  [[nodiscard]] static State& before_run(App& app);
  /// The same for a change of what is registered.
  [[nodiscard]] static State& to_register(App& app);

  /// Returns the state that has the database of a store. An empty name stands for the only store,
  /// or for that of the handler which runs on this thread. Throws if there is no such store.
  [[nodiscard]] std::shared_ptr<State> store(std::string_view store_name = {});
  /// Returns the states of all stores. Throws if they cannot be listed.
  [[nodiscard]] std::vector<std::shared_ptr<State>> all_stores();

  /// It is empty for an unnamed app.
  [[nodiscard]] const std::string& name() const { return session.settings().receive.consumer; }
  /// Whether an unnamed app of this process handles events of the same database.
  [[nodiscard]] bool has_unnamed_neighbour() const;
  [[nodiscard]] std::shared_ptr<observe::Sampler> make_sampler(
      observe::SampledStores* others = nullptr) const;
  [[nodiscard]] bool has_broker() const { return !session.settings().receive.from.empty(); }
  /// The configured routes come first. Throws if the routes are invalid or conflict.
  [[nodiscard]] std::vector<config::RouteSettings> all_routes(bool with_broker) const;
  /// Throws if a handler cannot be used.
  [[nodiscard]] Handlers all_handlers();
  /// It has no queue if there is nothing for a worker to do.
  [[nodiscard]] WorkerOptions worker_options() const;

  /// Stores the handlers' routes. Returns the stored types that have no
  /// handler here. Thread safety: any thread.
  Result<std::vector<std::string>> subscribe(
      core::RegisteredUntil until = core::RegisteredUntil::deployed);
  /// Returns the owner under which the app's relay stores its other routes.
  [[nodiscard]] std::string relay_owner() const;

  const AppOptions options;
  const bool is_named_in_code;
  runtime::Session session;
  HandlerConnections connections{session};
  SharedTransactions job_transactions{connections};
  Subscriptions subscriptions{connections, job_transactions, session};
  Handlers handlers;
  std::set<std::string> queues;
  std::set<std::string> transactional_jobs;
  /// The subscribers of a typed event that ask for other types, each with that event's type.
  std::map<std::string, std::string> widened_subscribers;
  std::vector<Middleware> middleware;
  std::vector<ScheduledJob> schedules;
  std::vector<Route> routes;
  runtime::Declarations declared;                                ///< the subscribers
  std::map<std::string, std::unique_ptr<Publisher>> publishers;  ///< by route

  std::atomic<pid_t> process = 0;  ///< the one that owns the connections
  bool runs_in_parent = false;
  std::atomic<std::thread::id> run_thread;
  std::promise<void> run_promise;  ///< `run` takes it, and destroys it last.
  std::future<void> run_ended = run_promise.get_future();
  std::stop_source stop;

  std::atomic<bool> has_started = false;
  std::atomic<bool> must_subscribe = false;  ///< A handler is new since the last `subscribe`.
  std::atomic<bool> has_subscribed = false;
  std::atomic<bool> is_stuck = false;    ///< Handlers that hang keep other work from running.
  std::atomic<bool> has_routes = false;  ///< It is set when `run` begins.
  std::atomic<std::size_t> overdue_handlers = 0;  ///< of messages; see `Watchdog`
  std::atomic<bool> is_sampling = false;
  std::unique_ptr<observe::Log> log;  ///< It exists during `run`.
  observe::Metrics metrics;
  observe::Health health{session.settings().metrics.stall_after, system_clock()};
  std::shared_ptr<observe::Sampler> sampler = make_sampler();
  std::atomic<bool> migrates_stores = false;  ///< `run` migrates those that `migrate` has missed.
  std::atomic<bool> is_migrated = false;
  std::shared_ptr<AppStores> stores;  ///< It is set if there are many.
};

/// These throw all faults as one `config_invalid`, if there are any.
void throw_faults(const std::vector<std::string>& faults);
void throw_faults(const std::vector<config::Problem>& problems);

}  // namespace postrider::app_parts
