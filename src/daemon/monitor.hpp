#pragma once
/// \file
/// What every long-running command offers to machines: metrics, health checks, sd_notify, a log.

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "admin/access.hpp"
#include "admin/http_server.hpp"
#include "base/mutex.hpp"
#include "cli/session.hpp"
#include "observe/health.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"
#include "observe/sampler.hpp"
#include "observe/systemd.hpp"
#include "service/runner.hpp"

namespace postrider::cli {

/// Thread safety: after `start`, any thread.
class Monitor {
 public:
  explicit Monitor(const config::MetricsSettings& settings)
      : health_(settings.stall_after, system_clock()) {}

  /// Adds the gauges of the database. Requires: before `start`.
  void sample(const Session& session, bool decides_readiness);
  /// Later samples use the settings of `session`, as after a reload.
  void follow(const Session& session);
  /// For the second monitor of a process. Requires: before `start`.
  void leave_systemd_to_host() { systemd_.reset(); }
  /// Starts to notify systemd and, unless `listen` is "off", to serve metrics and health there.
  /// Beyond loopback that address has the tokens and the certificate of [admin].
  [[nodiscard]] Result<void> start(const std::string& listen, const config::Settings& settings);
  /// Replaces the tokens, as after a reload.
  void control_access(const admin::AccessControl& access);
  void stopping();
  /// Whether the last reload was refused, so that the file is not what the process runs with.
  [[nodiscard]] bool reload_refused() const { return reload_refused_; }
  void set_reload_refused(bool refused) { reload_refused_ = refused; }

  /// The answer to /healthz and /readyz; nothing for other requests. Never blocks.
  [[nodiscard]] std::optional<admin::Response> probe(const admin::Request& request) const;
  /// The answer to /metrics.
  [[nodiscard]] admin::Deferred scrape();

  [[nodiscard]] observe::Metrics& metrics() { return metrics_; }
  [[nodiscard]] observe::Health& health() { return health_; }
  /// Requires: after `sample`.
  [[nodiscard]] observe::Sampler& sampler() { return *sampler_; }
  [[nodiscard]] std::string url() const { return server_ ? server_->url() : "off"; }

 private:
  struct Sampled {
    config::Settings settings;
    registry::Backend backend;
  };

  void add_feature_figures(const std::shared_ptr<TableReader>& tables, Deadline deadline,
                           observe::Sample& sample);
  Result<void> serve(const admin::ListenAddress& address, const config::Settings& settings);
  admin::Reply reply(const admin::Request& request, bool needs_token);

  Mutex mutex_;
  std::optional<admin::AccessControl> access_ POSTRIDER_GUARDED_BY(mutex_);
  std::shared_ptr<const Sampled> sampled_ POSTRIDER_GUARDED_BY(mutex_);
  observe::Metrics metrics_;
  observe::Health health_;
  std::atomic<bool> reload_refused_ = false;
  std::shared_ptr<observe::Sampler> sampler_;
  std::shared_ptr<observe::SystemdNotifier> systemd_ =
      std::make_shared<observe::SystemdNotifier>(health_);
  service::Runner services_{system_clock()};  ///< They outlive a reload.
  std::unique_ptr<admin::HttpServer> server_;
};

/// Errors of both: `config_invalid`.
[[nodiscard]] Result<std::vector<admin::TokenEntry>> tokens_of(
    const config::AdminSettings& settings);
[[nodiscard]] Result<void> check_metrics_address(const std::string& listen,
                                                 const config::Settings& settings);

}  // namespace postrider::cli
