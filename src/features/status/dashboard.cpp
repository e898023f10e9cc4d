// `postrider dashboard` is the admin server with one token that is never stored. The token is in
// the link's fragment, which a browser sends to no server.

#include <chrono>
#include <string>

#include <fmt/format.h>

#include "admin/http.hpp"
#include "admin/token.hpp"
#include "daemon/daemon.hpp"
#include "daemon/hardening.hpp"
#include "daemon/stop_signals.hpp"
#include "daemon/store_supervisor.hpp"
#include "features/status/commands.hpp"
#include "runtime/monitoring/logging.hpp"
#include "service/runner.hpp"

namespace postrider::cli {
namespace {

/// The audit log gets the user's name, as it does from a command in a shell.
std::string operator_entry_for(const std::string& token) {
  const auto user = operator_name("");
  return to_string(
      admin::TokenEntry{{admin::is_token_name(user) ? user : "dashboard", admin::Role::operate},
                        admin::hash_of_token(token),
                        std::nullopt});
}

}  // namespace

CommandResult run_dashboard(const Call<ServeOptions>& options, Console& console) {
  StopSignals signals;  // Without reloads, closing the terminal ends the process and its token.
  const std::string listen = options.flags.listen.empty() ? "127.0.0.1:0" : options.flags.listen;
  const auto address = admin::parse_listen_address(listen);
  if (!address || !address->loopback) {
    return Failure(ExitCode::usage,
                   "--listen must be a loopback address with a port, such as 127.0.0.1:8080. To "
                   "serve other hosts, use `postrider serve` with TLS and tokens.");
  }
  const auto token = POSTRIDER_TRY(admin::generate_token());
  Daemon daemon(options.database, {{"admin.listen", listen, "--listen"},
                                   {"admin.tokens", operator_entry_for(token), "dashboard"},
                                   {"metrics.listen", "off", "dashboard"}});
  POSTRIDER_TRY(daemon.start(Daemon::Kind::serve, console));
  const auto site = daemon.site();
  observe::Log log(runtime::log_options(site->settings(), site->settings().log_level,
                                        console.errors_are_terminal()),
                   system_clock());
  log_exposure(site->session(), log);
  service::Runner services(system_clock(), {});
  POSTRIDER_TRY(services.start(store_watcher(daemon, log)));
  console.print(fmt::format(
      "Open this link. It signs you in as an operator until you press Ctrl-C, so do not share it."
      "\n\n  {}/#token={}\n\n",
      daemon.url(), token));
  while (!signals.wait_for(std::chrono::hours(1))) {
  }
  daemon.monitor().stopping();
  return ExitCode::ok;
}

}  // namespace postrider::cli
