#include <algorithm>
#include <atomic>
#include <csignal>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/worker.hpp>

#include "cli/session.hpp"
#include "daemon/attempt_socket.hpp"
#include "daemon/handler_choice.hpp"
#include "daemon/hardening.hpp"
#include "daemon/monitor.hpp"
#include "daemon/start_check.hpp"
#include "daemon/stop_signals.hpp"
#include "features/relay/hosted_relay.hpp"
#include "features/worker/commands.hpp"
#include "features/worker/many_stores.hpp"
#include "observe/log.hpp"
#include "registry/registry.hpp"
#include "registry/runners.hpp"
#include "runtime/assembly/runtime.hpp"
#include "runtime/assembly/sources.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/monitoring/telemetry.hpp"
#include "runtime/session/identity_holder.hpp"

namespace postrider::cli {
namespace {

/// A web application that suddenly becomes slow can get this many requests at once.
constexpr std::size_t max_default_http_concurrency = 50;

std::vector<config::Override> worker_overrides(const WorkerCommandOptions& options) {
  auto overrides = handler_overrides(options);
  const auto add = [&](const char* key, const std::string& value, const char* option) {
    if (!value.empty()) overrides.push_back({key, value, option});
  };
  add("worker.queues", fmt::format("{}", fmt::join(options.queues, ",")), "--queue");
  add("worker.queue_concurrency", fmt::format("{}", fmt::join(options.queue_concurrency, ",")),
      "--queue-concurrency");
  add("worker.from", options.from, "--from");
  add("worker.from_queue", options.from_queue, "--from-queue");
  add("worker.name", options.name, "--name");
  if (options.concurrency) {
    add("worker.concurrency", std::to_string(*options.concurrency), "--concurrency");
  }
  return overrides;
}

std::vector<std::string> queue_names(const WorkerOptions& options) {
  std::vector<std::string> names;
  for (const auto& share : options.queues)
    names.push_back(share.queue);
  return names;
}

/// A configuration may serve several workers, but on the command line another queue is a mistake.
std::vector<std::string> option_faults(const WorkerCommandOptions& command,
                                       const WorkerOptions& options, bool has_source) {
  auto faults = validate(options, has_source);
  for (const auto& limit : command.queue_concurrency) {
    const auto queue = limit.substr(0, limit.find('='));
    if (std::ranges::count(options.queues, queue, &QueueShare::queue) > 0) continue;
    faults.push_back(fmt::format(
        "--queue-concurrency names the queue '{}', which this worker does not serve. Correct the "
        "name, or add the queue with --queue.",
        queue));
  }
  return faults;
}

/// One run of the worker command, from the open session on.
class WorkerRun {
 public:
  WorkerRun(const WorkerCommandOptions& command, const Session& session, const Console& console,
            StopSignals& signals, HostedRelay& relay)
      : command_(command),
        session_(session),
        signals_(signals),
        relay_(relay),
        log_(runtime::log_options(session.settings(), session.settings().log_level,
                                  console.errors_are_terminal()),
             system_clock()),
        monitor_(session.settings().metrics, session.settings().store_name) {
    if (session.has_many_stores()) {
      stores_.emplace(session, monitor_, relay.is_wanted());
    } else {
      runtime_.emplace(session, runtime::Monitoring{log_, monitor_.metrics(), monitor_.health()});
    }
  }

  CommandResult run() {
    auto options = session_.settings().worker;
    const auto& from = session_.settings().worker_source;
    const bool has_source = !from.url.empty() || !from.queue.empty();
    if (const auto faults = option_faults(command_, options, has_source); !faults.empty()) {
      std::vector<Failure::Complaint> complaints;
      for (const auto& fault : faults)
        complaints.push_back({"", fault});
      return Failure(ExitCode::config, std::move(complaints));
    }
    if (stores_ && has_source) {
      return Failure(ExitCode::usage,
                     "a worker that takes its jobs from a broker works on one store. Choose it "
                     "with --store NAME or POSTRIDER_STORE_NAME.",
                     "usage");
    }
    source_ = POSTRIDER_TRY(runtime::open_task_source(session_.settings()));
    const auto check = [](const Session& session) {
      return session.backend().job_store()->check_schema(session.deadline());
    };
    if (!stores_) POSTRIDER_TRY(start_.begin(session_, check));
    auto choice = POSTRIDER_TRY(choose_handler(command_, session_, attempts_, log_, signals_));
    choice.slots = options.concurrency;
    choice.stdio_options.needs_stores = stores_.has_value();
    choice.stdio_options.stores_share_database = session_.loaded().shares_database;
    choice.stdio_options.on_idle = [this] {
      idled_in_outage_ =
          stores_ ? !serves_all_stores() : monitor_.health().not_ready() == "database unavailable";
    };
    choice.stdio_options.declare_schedules = [this](std::string_view json) {
      stores_ ? stores_->declare(json) : runtime_->scheduler().declare(json);
    };
    choice.stdio_options.declare_handlers = std::bind_front(&WorkerRun::note_handlers, this);
    if (config::find_value(session_.loaded(), *config::find_key("worker", "concurrency"), -1) !=
        nullptr) {
      choice.stdio_options.slots = options.concurrency;
    } else if (choice.stdio) {
      options.concurrency = StdioOptions::max_slots;  // The handler's hello decides.
    } else if (!choice.http.empty() && !has_source && !stores_) {
      options.base_concurrency = options.concurrency;
      options.concurrency = max_default_http_concurrency;
      choice.slots = options.concurrency;
    }
    choice.exec_excerpts = session_.settings().worker_keep_excerpts;
    auto runner = POSTRIDER_TRY(registry::find_runner(choice));
    if (runtime_) {
      POSTRIDER_TRY(about("worker.keep_excerpts",
                          add_store_duties(runner, *runtime_, session_, log_, choice.stdio)));
    }
    runner_ = registry::runner_name(choice);
    return work(runner, options);
  }

 private:
  CommandResult work(const JobRunnerFactory& runner, const WorkerOptions& options) {
    AttemptDesk* desk = nullptr;
    const JobRunnerFactory noting_desk = [&](AttemptDesk& given) {
      desk = &given;
      return runner(given);
    };
    const auto slots =
        POSTRIDER_TRY(stores_ ? stores_->open(noting_desk, options)
                              : runtime_->add_worker(noting_desk, options, source_.source));
    POSTRIDER_TRY(add_handlers());
    const auto& settings = session_.settings();
    POSTRIDER_TRY(
        about("metrics.worker_listen", monitor_.start(settings.metrics.worker_listen, settings)));
    say_started(options, slots);
    log_exposure(session_, log_);
    POSTRIDER_TRY(stores_ ? relay_.start() : relay_.start_with(*runtime_));
    const auto stop = [this] { request_stop(); };
    signals_.on_stop(stop, stop);
    signals_.on_reload([&] {
      if (relay_.is_wanted()) return relay_.reload();
      log_.write(Severity::info, "reload_ignored",
                 {{"detail", "a worker does not reload; restart it to apply a new configuration"}});
    });
    if (!command_.exec.empty()) attempts_.start(*desk);
    auto ran = stores_ ? stores_->run() : run_only_store();
    attempts_.stop();
    signals_.forget();
    const auto report = POSTRIDER_TRY(std::move(ran));
    say_stopped(report);
    if (idled_in_outage_) {
      return Failure(ExitCode::unavailable,
                     "the idle timeout passed while the database was unavailable, so jobs may "
                     "be waiting. Run the worker again.");
    }
    return report.clean() ? ExitCode::ok : ExitCode::temporary;
  }

  // A handler that is started again after a crash may have newer code.
  void note_handlers(std::string_view json) {
    if (!declared_) {
      declared_ = runtime::parse_declarations(json);
      return;
    }
    const auto again = runtime::parse_declarations(json);
    if (!*declared_ || (again && again->subscribers == (*declared_)->subscribers)) return;
    log_.write(Severity::warning, "subscribers_changed",
               {{"detail", "the handler now declares other subscribers. Restart the worker."}});
  }

  Result<void> add_handlers() {
    if (!declared_) return {};
    if (!*declared_) return declared_->error();
    if (runtime_)
      return runtime_->add_handlers(**declared_, may_read(session_, relay_.is_wanted()));
    stores_->declare_handlers(**declared_);
    return {};
  }

  Result<WorkerReport> run_only_store() {
    const auto reached = start_.finish(session_, log_, monitor_.health(), signals_);
    if (!reached || !*reached) request_stop();
    const auto ran = runtime_->run();
    if (!reached) return reached.error();
    if (!ran) return ran.error();
    return runtime_->report().worker;
  }

  void request_stop() {
    monitor_.stopping();
    stores_ ? stores_->request_stop() : runtime_->request_stop();
  }

  [[nodiscard]] bool serves_all_stores() const {
    const auto is_ready = [](const Monitor::Store& store) { return !store->not_ready(); };
    return monitor_.discovery_error() == "" && std::ranges::all_of(monitor_.stores(), is_ready);
  }

  void say_started(const WorkerOptions& options, std::size_t slots) {
    observe::Fields fields = {{"name", options.name},
                              {"queues", fmt::format("{}", fmt::join(queue_names(options), ","))},
                              {"concurrency", static_cast<std::int64_t>(slots)},
                              {"runner", runner_}};
    if (runtime_) fields.emplace(fields.begin() + 1, "store", session_.backend().shown_url);
    if (!source_.shown_url.empty()) fields.emplace_back("from", source_.shown_url);
    fields.emplace_back("metrics", monitor_.url());
    log_.write(Severity::info, "worker_started", fields);
    for (const auto& queue : queue_names(options)) {
      if (has_route(queue)) continue;
      log_.write(Severity::warning, "queue_without_route",
                 {{"queue", queue},
                  {"detail",
                   "no job route in this configuration uses this queue, so it only receives jobs "
                   "that are enqueued directly or by other configurations"}});
    }
  }

  /// Without any job route in the configuration nothing is known.
  [[nodiscard]] bool has_route(const std::string& queue) const {
    const auto feeds = [&](const Route& route) { return route.job->queue == queue; };
    if (declared_ && std::ranges::any_of((*declared_)->subscribers, feeds)) return true;
    bool any = false;
    for (const auto& each : session_.settings().routes) {
      if (!each.route.job) continue;
      if (each.route.job->queue == queue) return true;
      any = true;
    }
    return !any;
  }

  void say_stopped(const WorkerReport& report) {
    const auto count = [](std::size_t value) { return static_cast<std::int64_t>(value); };
    log_.write(report.clean() ? Severity::info : Severity::warning, "worker_stopped",
               {{"clean", report.clean() ? "yes" : "no"},
                {"completed", count(report.completed)},
                {"retried", count(report.retried)},
                {"failed", count(report.failed)},
                {"deaths", count(report.deaths)},
                {"snoozed", count(report.snoozed)},
                {"cancelled", count(report.cancelled)},
                {"stale", count(report.stale)},
                {"released", count(report.released)},
                {"unrecorded", count(report.unrecorded)}});
  }

  const WorkerCommandOptions& command_;
  const Session& session_;
  StopSignals& signals_;
  HostedRelay& relay_;
  observe::Log log_;
  Monitor monitor_;
  StartCheck start_;
  std::atomic<bool> idled_in_outage_ = false;
  std::string runner_;
  std::optional<Result<runtime::Declarations>> declared_;  // by the first hello
  AttemptServer attempts_;
  registry::Source source_;  // empty without `from`
  // Exactly one of these two is set.
  std::optional<runtime::Runtime> runtime_;
  std::optional<WorkerOfStores> stores_;
};

}  // namespace

CommandResult run_worker(const Call<WorkerCommandOptions>& options, Console& console) {
  // Signals that are meant for a relay or a log rotation must not end running jobs.
  std::signal(SIGUSR1, SIG_IGN);
  std::signal(SIGUSR2, SIG_IGN);
  StopSignals signals(true);
  Session session(options.database);
  POSTRIDER_TRY(session.load(Needs::store_and_worker, console, worker_overrides(options.flags)));
  if (!session.has_many_stores()) {
    POSTRIDER_TRY(session.open_loaded(Needs::store_and_worker, console));
    POSTRIDER_TRY(about("store", check_chosen_store(session)));
  }
  for (const auto& usable :
       {harden_process(session), runtime::check_telemetry(session.settings())}) {
    POSTRIDER_TRY(about("configuration", usable));
  }
  HostedRelay relay;
  POSTRIDER_TRY(relay.open(options.database, options.flags, console));
  WorkerRun worker(options.flags, session, console, signals, relay);
  // Closing may end the parent, and its container with it, so the failure is reported first.
  return relay.stop(console.report(worker.run()));
}

}  // namespace postrider::cli
