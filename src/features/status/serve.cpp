#include "daemon/daemon.hpp"
#include "daemon/hardening.hpp"
#include "daemon/stop_signals.hpp"
#include "daemon/store_supervisor.hpp"
#include "features/status/commands.hpp"
#include "runtime/monitoring/logging.hpp"
#include "service/runner.hpp"

namespace postrider::cli {

// Starts without the database, too: an outage is when the page and the metrics are needed.
CommandResult run_serve(const Call<ServeOptions>& options, Console& console) {
  StopSignals signals(/*reloads=*/true);
  std::vector<config::Override> overrides;
  if (!options.flags.listen.empty()) {
    overrides.push_back({"admin.listen", options.flags.listen, "--listen"});
  }
  Daemon daemon(options.database, std::move(overrides));
  POSTRIDER_TRY(daemon.start(Daemon::Kind::serve, console));
  const auto settings = daemon.site()->settings();
  if (settings.admin.listen == "off" && settings.metrics.listen == "off")
    return Failure(ExitCode::config, "admin.listen and metrics.listen are both off. Use --listen.");
  observe::Log log(
      runtime::log_options(settings, settings.log_level, console.errors_are_terminal()),
      system_clock());
  log.write(Severity::info, "serve_started",
            {{"admin", daemon.url()}, {"metrics", daemon.metrics_url()}});
  log_exposure(daemon.site()->session(), log);
  service::Runner services(system_clock(), {});
  const auto watcher = store_watcher(daemon, log);
  POSTRIDER_TRY(services.start(watcher));
  signals.on_reload([&] {
    daemon.logged_reload(log, [&](Console& said) { return daemon.reload(said); });
    if (watcher) watcher->wake();
  });
  while (!signals.wait_for(std::chrono::hours(1))) {
  }
  signals.forget();
  daemon.monitor().stopping();
  log.write(Severity::info, "serve_stopped", {});
  return ExitCode::ok;
}

}  // namespace postrider::cli
