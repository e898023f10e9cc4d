#pragma once
/// \file
/// What every long-running command offers to machines: metrics, health checks, sd_notify, a log.

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "admin/access.hpp"
#include "admin/http_server.hpp"
#include "base/mutex.hpp"
#include "cli/session.hpp"
#include "daemon/store_monitor.hpp"
#include "observe/log.hpp"
#include "observe/systemd.hpp"

namespace postrider::cli {

/// Thread safety: after `start`, any thread.
class Monitor final : public observe::Probes {
 public:
  using Store = std::shared_ptr<StoreMonitor>;

  /// `store` is the name of the one store that this process has chosen among many.
  explicit Monitor(const config::MetricsSettings& settings, const std::string& store = {})
      : stall_after_(settings.stall_after), only_(add_store(store)) {}

  /// Replaces the only store with those that `add_store` will add. Requires: before `start`.
  void expect_stores(bool decides_readiness);
  /// The same for a worker, which leaves the gauges of the databases to the relays.
  void expect_unsampled_stores();
  [[nodiscard]] bool samples_stores() const { return samples_stores_; }
  /// Returns the store of this name, which it adds if it is new.
  Store add_store(const std::string& name);
  void remove_store(const std::string& name);
  /// `error` is empty if the stores were listed. Until the first call, the process is starting.
  void set_discovery_error(std::string error);
  [[nodiscard]] std::optional<std::string> discovery_error() const;
  /// Returns null after `expect_stores`.
  [[nodiscard]] const Store& only_store() const { return only_; }
  [[nodiscard]] std::vector<Store> stores() const;
  [[nodiscard]] Store find_store(const std::string& name) const;
  /// Returns all stores by name. Blocking: as one call of `Sampler::latest`.
  [[nodiscard]] std::vector<std::pair<Store, observe::Sampler::Snapshot>> latest_samples() const;
  void keep_history();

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

  /// One store that works is enough for both, because a restart would interrupt it.
  [[nodiscard]] bool live() const override;
  [[nodiscard]] std::optional<std::string_view> not_ready() const override;
  /// The answer to /healthz and /readyz; nothing for other requests. Never blocks.
  [[nodiscard]] std::optional<admin::Response> probe(const admin::Request& request) const;
  /// The answer to /metrics.
  [[nodiscard]] admin::Deferred scrape();

  /// These three belong to the only store.
  [[nodiscard]] observe::Metrics& metrics() { return only_->metrics(); }
  [[nodiscard]] observe::Health& health() { return only_->health(); }
  /// Requires: after `sample`.
  [[nodiscard]] observe::Sampler& sampler() { return only_->sampler(); }
  [[nodiscard]] std::string url() const { return server_ ? server_->url() : "off"; }

 private:
  [[nodiscard]] std::string metrics_text() const;
  Result<void> serve(const admin::ListenAddress& address, const config::Settings& settings);
  admin::Reply reply(const admin::Request& request, bool needs_token);

  const milliseconds stall_after_;
  Sampling sampling_;
  mutable Mutex mutex_;
  std::optional<admin::AccessControl> access_ POSTRIDER_GUARDED_BY(mutex_);
  std::map<std::string, Store> stores_ POSTRIDER_GUARDED_BY(mutex_);
  std::optional<std::string> discovery_error_ POSTRIDER_GUARDED_BY(mutex_);
  Store only_;
  bool samples_stores_ = false;
  std::atomic<bool> reload_refused_ = false;
  std::atomic<bool> is_stopping_ = false;
  std::shared_ptr<service::Service> sampler_;  ///< It is the only store's.
  std::shared_ptr<observe::SystemdNotifier> systemd_ =
      std::make_shared<observe::SystemdNotifier>(*this);
  service::Runner services_{system_clock()};  ///< They outlive a reload.
  std::unique_ptr<admin::HttpServer> server_;
};

/// Errors of both: `config_invalid`.
[[nodiscard]] Result<std::vector<admin::TokenEntry>> tokens_of(
    const config::AdminSettings& settings);
[[nodiscard]] Result<void> check_metrics_address(const std::string& listen,
                                                 const config::Settings& settings);

}  // namespace postrider::cli
