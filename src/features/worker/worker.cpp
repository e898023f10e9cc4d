#include <algorithm>
#include <csignal>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <postrider/worker.hpp>

#include "cli/session.hpp"
#include "config/secret_files.hpp"
#include "daemon/attempt_socket.hpp"
#include "daemon/handler_choice.hpp"
#include "daemon/hardening.hpp"
#include "daemon/monitor.hpp"
#include "daemon/stop_signals.hpp"
#include "engine/job_scheduler.hpp"
#include "features/relay/hosted_relay.hpp"
#include "features/sagas/saga_deadlines.hpp"
#include "features/worker/commands.hpp"
#include "observe/log.hpp"
#include "observe/metered.hpp"
#include "registry/registry.hpp"
#include "registry/rotation.hpp"
#include "registry/runners.hpp"
#include "runtime/excerpts/excerpt_recorder.hpp"
#include "runtime/housekeeping/housekeeping.hpp"
#include "runtime/monitoring/failure_recorder.hpp"
#include "runtime/monitoring/logging.hpp"
#include "runtime/monitoring/pooler_warning.hpp"
#include "runtime/monitoring/service_reporter.hpp"
#include "runtime/monitoring/telemetry.hpp"

namespace postrider::cli {
namespace {

/// Makes the source read the files of [worker] again before each connection.
void follow_secret_files(registry::Source& source, const config::Settings& settings) {
  const auto remake = [settings]() -> Result<std::unique_ptr<TaskSource>> {
    const auto now = config::reread(settings, "worker");
    if (!now) return now.error();
    const auto found = registry::find_source(now->worker_source.url, {now->worker_source});
    if (!found) return found.error();
    return found->source();
  };
  source.source = [first = std::move(source.source), files = config::files_of(settings, "worker"),
                   remake] { return registry::with_rotation(first(), files, remake); };
}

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
  WorkerRun(const WorkerCommandOptions& command, const Session& session, Console& console,
            StopSignals& signals, HostedRelay& relay)
      : command_(command),
        session_(session),
        console_(console),
        signals_(signals),
        relay_(relay),
        log_(runtime::log_options(session.settings(), session.settings().log_level,
                                  console.errors_are_terminal()),
             system_clock()),
        monitor_(session.settings().metrics),
        telemetry_(session.settings(), log_, session_.failures()),
        observer_(telemetry_, monitor_.metrics(), monitor_.health()),
        random_(system_random()) {}

  ExitCode run() {
    auto options = session_.settings().worker;
    options.batch_bytes = session_.settings().relay.batch_bytes;
    const auto& from = session_.settings().worker_source;
    const bool has_source = !from.url.empty() || !from.queue.empty();
    if (const auto faults = option_faults(command_, options, has_source); !faults.empty()) {
      for (const auto& fault : faults)
        console_.complain("worker", fault);
      return ExitCode::config;
    }
    if (has_source) {
      auto source = registry::find_source(from.url, {from});
      if (!source) return console_.fail("worker", source.error());
      source_ = std::move(source).value();
      follow_secret_files(source_, session_.settings());
    }
    if (const auto usable = session_.backend().job_store()->check_schema(session_.deadline());
        !usable) {
      return console_.fail("worker", usable.error());
    }
    auto choice = choose_handler(command_, session_, attempts_, log_, signals_);
    if (!choice) return console_.fail("worker", choice.error());
    choice->slots = options.concurrency;
    choice->stdio_options.declare_schedules = [scheduler = scheduler_](std::string_view json) {
      scheduler->declare(json);
    };
    if (config::find_value(session_.loaded(), *config::find_key("worker", "concurrency"), -1) !=
        nullptr) {
      choice->stdio_options.slots = options.concurrency;
    } else if (choice->stdio) {
      options.concurrency = StdioOptions::max_slots;  // The handler's hello decides.
    } else if (!choice->http.empty() && !has_source) {
      options.base_concurrency = options.concurrency;
      options.concurrency = max_default_http_concurrency;
      choice->slots = options.concurrency;
    }
    const bool keeps_excerpts = session_.settings().worker_keep_excerpts;
    choice->exec_excerpts = keeps_excerpts;
    auto runner = registry::find_runner(*choice);
    if (!runner) return console_.fail("worker", runner.error());
    if (keeps_excerpts) {
      if (const auto usable = runtime::check_excerpt_table(session_); !usable) {
        return console_.fail("worker.keep_excerpts", usable.error());
      }
      excerpts_ = std::make_shared<runtime::ExcerptRecorder>(session_, log_);
      *runner = runtime::keeping_excerpts(*runner, excerpts_);
    }
    if (choice->stdio) saga_deadlines_ = divert_saga_deadlines(*runner, session_);
    runner_ = registry::runner_name(*choice);
    return work(*runner, options);
  }

 private:
  ExitCode work(const JobRunnerFactory& runner, const WorkerOptions& options) {
    AttemptDesk* desk = nullptr;
    Result<std::size_t> slots = options.concurrency;
    const JobRunnerFactory noting_desk = [&](AttemptDesk& given) {
      desk = &given;
      auto made = runner(given);
      slots = made ? Result<std::size_t>((*made)->traits().slots) : made.error();
      return made;
    };
    Worker worker(
        observe::metered(session_.backend().job_store, monitor_.metrics(), monitor_.health()),
        observe::metered(noting_desk, monitor_.metrics()), options, system_clock(), *random_,
        observer_, source_.source);
    if (!slots) return console_.fail("worker", slots.error());
    if (const auto started = scheduler_->start(); !started)
      return console_.fail("worker", started.error());
    monitor_.health().expect_calls(options.heartbeat + options.store_timeout);
    const auto& settings = session_.settings();
    if (const auto started = monitor_.start(settings.metrics.worker_listen, settings); !started) {
      return console_.fail("metrics.worker_listen", started.error());
    }
    say_started(options, *slots);
    log_exposure(session_, log_);
    if (const auto started = start_services(); !started)
      return console_.fail("worker", started.error());
    const auto stop = [&] {
      monitor_.stopping();
      worker.request_stop();
    };
    signals_.on_stop(stop, stop);
    signals_.on_reload([&] {
      if (relay_.is_wanted()) return relay_.reload();
      log_.write(Severity::info, "reload_ignored",
                 {{"detail", "a worker does not reload; restart it to apply a new configuration"}});
    });
    if (!command_.exec.empty()) attempts_.start(*desk);
    const auto report = worker.run();
    attempts_.stop();
    signals_.forget();
    services_.request_stop();
    // Closing may end the parent, and its container with it, so the log comes first.
    if (!report) return console_.fail("worker", report.error());
    say_stopped(*report);
    return report->clean() ? ExitCode::ok : ExitCode::temporary;
  }

  Result<void> start_services() {
    if (auto started = telemetry_.start(); !started) return started;
    if (auto started = services_.start(excerpts_); !started) return started;
    if (auto started = services_.start(saga_deadlines_); !started) return started;
    if (auto started = services_.start(scheduler_); !started) return started;
    if (relay_.is_wanted()) return relay_.start();
    auto all = housekeeping::services(session_, core::ProcessKind::worker, log_, observer_);
    all.push_back(runtime::pooler_warning_service(session_, log_));
    all.push_back(runtime::failure_recorder(session_, session_.settings().worker.name));
    return services_.start(std::move(all));
  }

  void say_started(const WorkerOptions& options, std::size_t slots) {
    observe::Fields fields = {{"name", options.name},
                              {"store", session_.backend().shown_url},
                              {"queues", fmt::format("{}", fmt::join(queue_names(options), ","))},
                              {"concurrency", static_cast<std::int64_t>(slots)},
                              {"runner", runner_}};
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
  Console& console_;
  StopSignals& signals_;
  HostedRelay& relay_;
  observe::Log log_;
  Monitor monitor_;
  runtime::Telemetry telemetry_;
  observe::MeteredObserver observer_;
  std::unique_ptr<Random> random_;
  std::string runner_;
  AttemptServer attempts_;
  registry::Source source_;  // empty without `from`
  std::shared_ptr<service::Service> saga_deadlines_;
  std::shared_ptr<runtime::ExcerptRecorder> excerpts_;
  std::shared_ptr<engine::JobScheduler> scheduler_ = std::make_shared<engine::JobScheduler>(
      session_.backend().saga_store, session_.settings().worker.heartbeat, observer_);
  service::Runner services_{system_clock(), runtime::service_reporter(log_, session_.failures(),
                                                                      housekeeping::lacks_role)};
};

}  // namespace

ExitCode run_worker(const Call<WorkerCommandOptions>& options, Console& console) {
  // Signals that are meant for a relay or a log rotation must not end running jobs.
  std::signal(SIGUSR1, SIG_IGN);
  std::signal(SIGUSR2, SIG_IGN);
  StopSignals signals(true);
  Session session(options.database);
  if (const auto failed =
          session.open(Needs::store_and_worker, console, worker_overrides(options.flags))) {
    return *failed;
  }
  for (const auto& usable :
       {harden_process(session), runtime::check_telemetry(session.settings())}) {
    if (!usable) return console.fail("configuration", usable.error());
  }
  HostedRelay relay;
  if (const auto failed = relay.open(options.database, options.flags, console)) return *failed;
  return relay.stop(WorkerRun(options.flags, session, console, signals, relay).run());
}

}  // namespace postrider::cli
