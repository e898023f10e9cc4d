#pragma once
/// \file
/// What `relay --loop` and `serve` share, and what outlives a reload: the monitor and the admin
/// server.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/mutex.hpp"
#include "daemon/admin_site.hpp"
#include "daemon/monitor.hpp"

namespace postrider::cli {

/// Ownership: borrows `database`. Thread safety: after `start`, any thread.
class Daemon {
 public:
  enum class Kind { relay, hosted_relay, serve };

  Daemon(const DatabaseOptions& database, std::vector<config::Override> overrides)
      : database_(database), overrides_(std::move(overrides)) {}

  /// Both read the configuration. A failed reload changes nothing.
  [[nodiscard]] CliResult<void> start(Kind kind, Console& console);
  [[nodiscard]] CliResult<void> reload(Console& console);
  /// The two halves of `reload`.
  [[nodiscard]] CliResult<void> read(Session& session, Console& console) const;
  [[nodiscard]] CliResult<void> reload(const Session& session);
  /// Calls `attempt`, and tells the log and the dashboard how it went. True when it succeeded.
  bool logged_reload(observe::Log& log, const std::function<CliResult<void>(Console&)>& attempt);

  [[nodiscard]] Monitor& monitor() { return *monitor_; }
  [[nodiscard]] std::shared_ptr<AdminSite> site() const;
  /// For the log: where the admin server listens, or why it does not.
  [[nodiscard]] const std::string& url() const { return url_; }
  [[nodiscard]] std::string metrics_url() const;

 private:
  Result<void> configure(const Session& session);
  Result<void> listen(Kind kind, const config::AdminSettings& settings);

  const DatabaseOptions& database_;
  const std::vector<config::Override> overrides_;
  std::unique_ptr<Monitor> monitor_;
  mutable Mutex mutex_;
  std::shared_ptr<AdminSite> site_ POSTRIDER_GUARDED_BY(mutex_);
  std::string url_ = "off";
  std::unique_ptr<admin::HttpServer> server_;
};

/// Whether [admin] and [metrics] can be used, as far as that shows without listening.
/// Errors: `config_invalid`.
[[nodiscard]] Result<void> check_daemon_settings(const config::Settings& settings);

}  // namespace postrider::cli
