#include "runtime/assembly/runtime.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <iterator>
#include <utility>
#include <vector>
#include "base/shared_in_process.hpp"
#include "core/routes/places.hpp"
#include "engine/worker_engine.hpp"
#include "runtime/adoption/adopted_rows.hpp"
#include "runtime/assembly/copy_check.hpp"
#include "runtime/housekeeping/housekeeping.hpp"
#include "runtime/integrity/parts.hpp"
#include "runtime/monitoring/backlog_watch.hpp"
#include "runtime/monitoring/failure_recorder.hpp"
#include "runtime/monitoring/pool_service.hpp"
#include "runtime/monitoring/pooler_warning.hpp"
#include "runtime/monitoring/service_reporter.hpp"
#include "runtime/receiver/receiver_watch.hpp"
#include "runtime/replay/replay_service.hpp"
#include "runtime/routes/removed_routes.hpp"
#include "runtime/session/privilege_check.hpp"
#include "runtime/subscribers/handler_warnings.hpp"
#include "runtime/subscribers/pauses.hpp"
#include "runtime/subscribers/registering.hpp"
#include "store/common/pool/server_budget.hpp"
#include "tables/backlog_tables.hpp"
#include "values/message_decoding.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

/// Each server has its own limit, so that one that hangs holds up no store of another.
std::shared_ptr<service::StepLimit> step_limit_of(const Session& session) {
  if (!session.settings().pool.serves_many_stores || !session.backend().pool) return nullptr;
  return shared_in_process<service::StepLimit>(
      server_of(session), [] { return std::make_shared<service::StepLimit>(); });
}

constexpr std::chrono::seconds longest_wait_for_look{2};

bool replaces_job_route(const std::vector<Route>& subscribers, const RouteRegistry& registry) {
  return std::ranges::any_of(subscribers, [&](const Route& each) {
    const auto name = core::with_stored_predecessor(registry, each).renamed_from;
    const auto* const former = core::find_in_force(registry, name);
    return former != nullptr && !is_subscriber(former->route());
  });
}

/// Returns a future that is ready once `on_look` has been called.
std::future<void> await_call(std::function<void(const RouteRegistry&)>& on_look) {
  const auto called = std::make_shared<std::optional<std::promise<void>>>(std::in_place);
  on_look = [called, follow = on_look](const RouteRegistry& registry) {
    follow(registry);
    if (auto promise = std::exchange(*called, std::nullopt)) promise->set_value();
  };
  return called->value().get_future();
}

/// The engine reports any other fault, and waits for a database that is down.
Result<void> refuse_missing_privileges(const Session& session, std::string_view role) {
  auto checked = check_privileges(session, role, session.deadline());
  if (checked || checked.error().code == ErrorCode::permission_denied) return checked;
  return {};
}

}  // namespace

void wait_for_stop(const std::stop_token& stop) {
  std::promise<void> stopped;
  const auto future = stopped.get_future();
  const std::stop_callback notify(stop, [&stopped] { stopped.set_value(); });
  future.wait();
}

std::shared_ptr<const TaskStore> task_store_of(const Session& session) {
  const auto& settings = session.settings();
  if (settings.store_name.empty()) return nullptr;
  return std::make_shared<const TaskStore>(
      TaskStore{settings.store_name, settings.names.schema, settings.names.prefix});
}

std::string server_of(const Session& session) {
  return store::server_of_url(session.settings().store);
}

Runtime::Runtime(const Session& session, const Monitoring& monitoring)
    : session_(session),
      monitoring_(monitoring),
      telemetry_(session.settings(), monitoring.log, session.failures()),
      observer_(telemetry_, monitoring.metrics, monitoring.health),
      scheduler_(std::make_shared<engine::JobScheduler>(session.backend().database,
                                                        session.settings().worker.heartbeat,
                                                        observer_, session.backend().database())) {}

Runtime::~Runtime() = default;

void Runtime::add_relay(RelayStore store, Destinations destinations, observe::Sampler& sampler) {
  add_service(backlog_watch_service(session_.settings(), sampler, telemetry_));
  const auto& [log, metrics, health] = monitoring_;
  health.set_storing_routes(!destinations.bindings.empty());
  if (destinations.bindings.empty()) return;
  const auto& options = session_.settings().relay;
  health.expect_calls(options.lease_renewal + options.store_timeout);
  for (auto& [route, publisher] : destinations.bindings) {
    if (publisher) publisher = observe::metered(std::move(publisher), route.name, metrics);
  }
  // A relay that has worked would try again for ever. The supervisor reports the refusal instead.
  auto check = copy_check(session_, [this] { begin_stop(); });
  store.store = observe::metered(std::move(store.store), metrics, health, std::move(check));
  add_service(adopted_rows_service(session_, log));
  add_service(replay_service(session_, log));
  add_service(former_job_replays_service(session_));
  add_service(removed_routes_service(session_, log, options.store_timeout));
  const auto on_ready = [this] { monitoring_.health.set_storing_routes(false); };
  relay_.emplace(RelayContext{session_, log, telemetry_, observer_, true, &dead_after_, on_ready},
                 std::move(store), std::move(destinations), services_);
}

Result<std::size_t> Runtime::add_worker(const JobRunnerFactory& runner, WorkerOptions options,
                                        const TaskSourceFactory& source,
                                        std::shared_ptr<engine::SharedRunner::Share> share) {
  POSTRIDER_TRY(refuse_missing_privileges(session_, "worker"));
  options.batch_bytes = session_.settings().relay.batch_bytes;
  Result<std::size_t> slots = options.concurrency;
  JobRunnerFactory noting_slots = [&](AttemptDesk& desk) {
    auto made = runner(desk);
    slots = made ? Result<std::size_t>((*made)->traits().slots) : made.error();
    return made;
  };
  diverted_jobs_ = divert_jobs(noting_slots, "subscriber_jobs", [this](Task& task) {
    witness_first_job();
    return subscriber_jobs_.fit(task);
  });
  queues_ = options.queues;
  const auto job_store = [this] {
    return engine::with_reservations(
        with_defined_options(session_.backend().job_store(), definitions_), backlog_store_of,
        subscriber_jobs_.reserved(), system_clock());
  };
  worker_ = std::make_unique<engine::WorkerEngine>(
      observe::metered(JobStoreFactory(job_store), monitoring_.metrics, monitoring_.health,
                       copy_check(session_)),
      observe::metered(noting_slots, monitoring_.metrics), options, system_clock(), *worker_random_,
      observer_, source, task_store_of(session_), std::move(share),
      session_.backend().shared_job_waker);
  if (!slots) return slots;
  worker_->read_pauses_with(pause_reader(session_, options.heartbeat));
  POSTRIDER_TRY(scheduler_->start());
  add_service(scheduler_);
  monitoring_.health.expect_calls(options.heartbeat + options.store_timeout);
  return slots;
}

Result<void> Runtime::add_handlers(const Declarations& declared, bool may_read) {
  add_service(handler_warnings_service(session_, declared, queues_, monitoring_.log));
  definitions_ = declared.definitions;
  subscriber_jobs_.finish(declared.finishing);
  if (!declared.subscribers.empty() || !declared.finishing.empty()) add_service(diverted_jobs_);
  if (declared.subscribers.empty()) {
    if (!declared.retired.empty())
      add_service(retiring_service(session_, declared, monitoring_.log));
    return {};
  }
  std::vector<core::DeclaredSubscriber> subscribers;
  subscribers.reserve(declared.subscribers.size());
  for (const auto& route : declared.subscribers)
    subscribers.push_back({route.name, route.job->queue, route.renamed_from, route.job->priority});
  if (worker_) worker_->declare_subscribers(std::move(subscribers));
  // This precedes any relay of the process. After an outage, the subscribers' relay stores them.
  const auto registry = register_subscribers(session_, declared, core::RegisteredUntil::started);
  if (!registry && registry.error().disposition == Disposition::stop) return registry.error();
  reads_for_subscribers_ = may_read && !relay_;
  const auto& own = subscriber_session_.emplace(session_of_subscribers(session_, declared));
  auto routes = open_destinations(own, false);
  routes.owner = subscribers_owner;
  routes.from_beginning = declared.from_beginning;
  routes.reads = reads_for_subscribers_ ? engine::Reads::without_relay : engine::Reads::never;
  routes.on_look =
      std::bind_front(&SubscriberJobs::follow, &subscriber_jobs_, declared.subscribers);
  routes.on_look(registry ? *registry : RouteRegistry());
  if (registry && replaces_job_route(declared.subscribers, *registry))
    first_look_ = await_call(routes.on_look);
  auto store =
      reads_for_subscribers_ ? open_relay_store(own) : RelayStore{own.backend().store(), nullptr};
  add_service(former_job_replays_service(own));
  subscribers_.emplace(RelayContext{own, monitoring_.log, telemetry_, observer_}, std::move(store),
                       std::move(routes), services_);
  return {};
}

void Runtime::add_receiver(ReceiverParts parts) {
  if (parts.options.queue.empty()) parts.options.queue = name_for(parts.consumer->traits().queue);
  receiver_ = std::move(parts);
  // A receiver makes no regular calls by which it could be judged.
  monitoring_.health.call_finished(true);
}

void Runtime::add_service(std::shared_ptr<service::Service> service) {
  services_.push_back(std::move(service));
}

Result<void> Runtime::start() {
  if (receiver_) POSTRIDER_TRY(refuse_missing_privileges(session_, "inbox"));
  if (keeps_house_ || reads_for_subscribers_) add_housekeeping();
  const bool may_lack_role = !relay_ && (worker_ || receiver_);
  runner_.emplace(system_clock(),
                  service_reporter(monitoring_.log, session_.failures(),
                                   may_lack_role ? housekeeping::lacks_role : nullptr),
                  step_limit_of(session_));
  POSTRIDER_TRY(telemetry_.start());
  return runner_->start(std::exchange(services_, {}));
}

Result<void> Runtime::run() {
  using Part = Result<void> (Runtime::*)();
  std::vector<Part> parts;
  if (relay_) parts.push_back(&Runtime::run_relay);
  if (subscribers_) parts.push_back(&Runtime::run_subscribers);
  if (receiver_) parts.push_back(&Runtime::run_receiver);
  if (worker_) parts.push_back(&Runtime::run_worker);
  if (parts.empty()) return await_stop();

  // However a part ends, even by an exception, the others must stop before they can be joined.
  const auto stop_once = [](Runtime* self) { self->begin_stop(); };
  using StopAtExit = std::unique_ptr<Runtime, decltype(stop_once)>;
  const auto run_part = [&](Part part) {
    const StopAtExit stopping(this, stop_once);
    return (this->*part)();
  };
  std::vector<std::future<Result<void>>> others;
  const StopAtExit stopping_others(this, stop_once);
  for (std::size_t i = 0; i + 1 < parts.size(); ++i)
    others.push_back(std::async(std::launch::async, run_part, parts[i]));
  auto first = run_part(parts.back());
  for (auto& other : others) {
    if (auto ended = other.get(); first) first = std::move(ended);
  }
  // Closing a relay can still produce results for the services to record.
  if (!relay_) runner_->request_stop();
  return first;
}

void Runtime::request_stop() noexcept {
  stop_.request_stop();
  stop_engines();
}

void Runtime::begin_stop() noexcept {
  if (stop_.request_stop()) stop_engines();
}

Result<void> Runtime::close() {
  return relay_ ? relay_->close() : Result<void>();
}

core::ProcessKind Runtime::kind() const {
  if (relay_) return core::ProcessKind::relay;
  if (worker_) return core::ProcessKind::worker;
  return receiver_ ? core::ProcessKind::receiver : core::ProcessKind::relay_without_routes;
}

std::string Runtime::process_name() const {
  const auto& settings = session_.settings();
  if (kind() == core::ProcessKind::receiver)
    return name_for("receiver " + settings.receive.consumer);
  return kind() == core::ProcessKind::worker ? settings.worker.name : settings.relay.name;
}

void Runtime::add_housekeeping() {
  auto& log = monitoring_.log;
  auto* const health =
      kind() == core::ProcessKind::relay_without_routes ? &monitoring_.health : nullptr;
  const auto discount_workers = reads_for_subscribers_ ? discount_reading_workers : nullptr;
  std::ranges::move(housekeeping::services(session_, kind(), log, observer_, health, &dead_after_,
                                           discount_workers),
                    std::back_inserter(services_));
  add_service(failure_recorder(session_, process_name()));
  loss_watch_ = integrity::loss_watch_service(
      session_, {worker_ != nullptr, receiver_.has_value(), relay_.has_value()}, log);
  add_service(loss_watch_);
  add_service(pool_service(session_, log));
  if (relay_ || worker_) add_service(pooler_warning_service(session_, log));
}

// A table that was empty at the start has no witness, and would get one only within five minutes.
void Runtime::witness_first_job() {
  if (has_had_job_.load() || has_had_job_.exchange(true)) return;
  if (loss_watch_ && !session_.settings().pool.serves_many_stores) loss_watch_->wake();
}

Result<void> Runtime::run_relay() {
  report_.relay = POSTRIDER_TRY(relay_->relay().run());
  return {};
}

// A worker that stops takes no more jobs, so its subscribers end without waiting for its grace.
Result<void> Runtime::run_subscribers() {
  const auto ran = subscribers_->relay().run();
  if (!ran) begin_stop();
  static_cast<void>(subscribers_->close());  // Otherwise its leases and rows expire.
  return ran ? Result<void>() : ran.error();
}

// The first look hands over a job route's jobs. Before it, this worker would only put them off.
Result<void> Runtime::run_worker() {
  if (first_look_.valid()) static_cast<void>(first_look_.wait_for(longest_wait_for_look));
  report_.worker = POSTRIDER_TRY(worker_->run());
  return {};
}

Result<void> Runtime::run_receiver() {
  auto& parts = *receiver_;
  ReceiverWatch watch(parts.options.consumer, parts.options.queue, monitoring_.metrics,
                      monitoring_.health);
  const auto make_handler = [&] { return watch.timed(parts.make_handler()); };
  Receiver receiver(
      parts.options, std::move(parts.consumer),
      receive::detached_inbox([backend = session_.backend()] { return backend.inbox_operations(); },
                              make_handler, session_.settings().relay.store_timeout),
      observer_);
  service::Runner watching(system_clock());
  const auto handlers = [&parts] {
    return HandlerState{parts.is_handler_down(), parts.overdue_handlers()};
  };
  POSTRIDER_TRY(watching.start(watch.services(receiver, handlers, session_, monitoring_.log)));
  auto ended = receiver.run(stop_.get_token());
  report_.receiver = receiver.counts();
  return ended;
}

Result<void> Runtime::await_stop() {
  wait_for_stop(stop_.get_token());
  runner_->stop();
  return {};
}

void Runtime::stop_engines() noexcept {
  if (relay_) relay_->relay().request_stop();
  if (subscribers_) subscribers_->relay().request_stop();
  if (worker_) worker_->request_stop();
}

}  // namespace postrider::runtime
