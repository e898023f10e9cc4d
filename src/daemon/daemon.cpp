#include "daemon/daemon.hpp"

#include <tuple>

#include <fmt/format.h>

#include "daemon/hardening.hpp"

namespace postrider::cli {
namespace {

constexpr std::string_view default_address = "127.0.0.1:7678";

Result<admin::ListenAddress> address_of(const config::AdminSettings& settings) {
  return admin::parse_listen_address(settings.listen == "auto" ? default_address
                                                               : std::string_view(settings.listen));
}

Result<void> check_exposure(const config::AdminSettings& settings) {
  if (settings.certificate_file.empty() != settings.key_file.empty()) {
    return admin::config_error(
        "TLS requires both admin.certificate_file and admin.key_file. Set both.");
  }
  if (settings.listen == "off") return {};
  const auto address = POSTRIDER_TRY(address_of(settings));
  if (address.loopback || (!settings.tokens.empty() && !settings.key_file.empty())) return {};
  return admin::config_error(
      fmt::format("admin.listen = {} is reachable from the network, which needs TLS and tokens. "
                  "Set admin.certificate_file, admin.key_file and admin.tokens; for metrics and "
                  "health alone, use metrics.listen.",
                  settings.listen));
}

auto fixed_at_start(const config::Settings& settings) {
  return std::tie(settings.store, settings.names.schema, settings.names.prefix, settings.metrics,
                  settings.admin.listen, settings.admin.certificate_file, settings.admin.key_file,
                  settings.pool.max_connections, settings.pool.idle_timeout,
                  settings.pool.server_check_interval);
}

}  // namespace

Result<void> check_daemon_settings(const config::Settings& settings) {
  for (const auto& listen : {settings.metrics.listen, settings.metrics.worker_listen})
    POSTRIDER_TRY(check_metrics_address(listen, settings));
  POSTRIDER_TRY(tokens_of(settings.admin));
  return check_exposure(settings.admin);
}

// The session is not the relay's: it never looks up the secrets of routes, so no answer can
// hold one.
CliResult<void> Daemon::read(Session& session, Console& console) const {
  POSTRIDER_TRY(session.load(Needs::store_in_daemon, console, overrides_));
  if (session.has_many_stores()) return {};
  return session.open_loaded(Needs::store_in_daemon, console);
}

CliResult<void> Daemon::start(Kind kind, Console& console) {
  Session session(database_);
  POSTRIDER_TRY(read(session, console));
  const auto& settings = session.settings();
  monitor_ = std::make_unique<Monitor>(settings.metrics, settings.store_name);
  if (session.has_many_stores()) monitor_->expect_stores(kind == Kind::serve);
  POSTRIDER_TRY(about("configuration", configure(session)));
  if (kind == Kind::hosted_relay) monitor_->leave_systemd_to_host();
  if (!session.has_many_stores()) monitor_->sample(session, kind == Kind::serve);
  POSTRIDER_TRY(about("admin.listen", listen(kind, settings.admin)));
  return about("metrics.listen", monitor_->start(settings.metrics.listen, settings));
}

CliResult<void> Daemon::reload(Console& console) {
  Session session(database_);
  POSTRIDER_TRY(read(session, console));
  return reload(session);
}

CliResult<void> Daemon::reload(const Session& session) {
  if (fixed_at_start(session.settings()) != fixed_at_start(site()->settings())) {
    return Failure(ExitCode::config,
                   "the store, [pool], [metrics], and the address and certificate of [admin] "
                   "cannot be changed by a reload. Restart the process.",
                   "configuration");
  }
  return about("configuration", configure(session));
}

Result<void> Daemon::configure(const Session& session) {
  POSTRIDER_TRY(check_daemon_settings(session.settings()));
  POSTRIDER_TRY(harden_process(session));
  const auto& settings = session.settings().admin;
  admin::AccessControl access(settings.hosts, tokens_of(settings).value());
  monitor_->control_access(access);
  monitor_->follow(session);
  const MutexLock lock(mutex_);
  site_ = std::make_shared<AdminSite>(session, std::move(access), *monitor_);
  return {};
}

Result<void> Daemon::listen(Kind kind, const config::AdminSettings& settings) {
  if (settings.listen == "off") return {};
  auto server =
      admin::serve({address_of(settings).value(), settings.certificate_file, settings.key_file},
                   [this](const admin::Request& request) { return site()->reply(request); });
  if (server) {
    server_ = std::move(*server);
    url_ = server_->url();
    monitor_->keep_history();
    return {};
  }
  // Several relays share a host, and a port that nobody asked for must not stop one.
  const bool optional = kind != Kind::serve && settings.listen == "auto";
  if (!optional || server.error().code != ErrorCode::unavailable) return server.error();
  url_ = fmt::format("off ({} is in use)", default_address);
  return {};
}

std::shared_ptr<AdminSite> Daemon::site() const {
  const MutexLock lock(mutex_);
  return site_;
}

std::string Daemon::metrics_url() const {
  return server_ && site()->settings().metrics.listen == "off" ? url_ : monitor_->url();
}

bool Daemon::logged_reload(observe::Log& log,
                           const std::function<CliResult<void>(Console&)>& attempt) {
  Transcript transcript;
  Console console(transcript);
  const bool refused = console.report(attempt(console)) != ExitCode::ok;
  monitor_->set_reload_refused(refused);
  if (refused) {
    log.write(Severity::error, "reload_refused", {{"detail", transcript.complaints}});
    return false;
  }
  log.write(Severity::info, "reload_accepted", {});
  return true;
}

}  // namespace postrider::cli
