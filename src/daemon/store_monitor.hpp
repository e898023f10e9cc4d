#pragma once
/// \file
/// The metrics, the health and the samples of one store. They outlive its restarts and reloads.

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "cli/session.hpp"
#include "observe/metrics.hpp"
#include "observe/sampler.hpp"
#include "service/runner.hpp"

namespace postrider::cli {

/// What the samplers of a process have in common.
struct Sampling {
  bool decides_readiness = false;
  std::atomic<bool> keeps_history = false;
  observe::SampledStores stores;
  service::Runner runner{system_clock()};
};

/// Ownership: borrows `sampling`. Its sampler's thread shares it, so that releasing it never waits
/// for a database. Thread safety: any thread.
class StoreMonitor final : public observe::Probes,
                           public std::enable_shared_from_this<StoreMonitor> {
 public:
  StoreMonitor(std::string name, milliseconds stall_after, Sampling& sampling)
      : name_(std::move(name)), sampling_(sampling), health_(stall_after, system_clock()) {}

  /// Later samples and API calls use `session`, which is open and has no secrets of routes. The
  /// first call makes the sampler, and returns it for the caller to start.
  std::shared_ptr<service::Service> follow(const Session& session);
  /// Follows `session`, and starts the sampler. Errors: as `Runner::start`.
  [[nodiscard]] Result<void> sample(const Session& session) {
    return sampling_.runner.start(follow(session));
  }
  /// `why` says why the store is not being served, and is empty once it is.
  void set_failure(std::string why);
  [[nodiscard]] std::string failure() const;
  [[nodiscard]] std::optional<std::string_view> not_ready() const override;
  /// A store that has failed makes no calls, and has not stalled.
  [[nodiscard]] bool live() const override { return health_.live() || !failure().empty(); }

  /// It is empty if the configuration has only one store.
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] observe::Metrics& metrics() { return metrics_; }
  [[nodiscard]] observe::Health& health() { return health_; }
  /// Returns null before `follow`.
  [[nodiscard]] std::shared_ptr<const Session> session() const;
  /// Requires: it has a session.
  [[nodiscard]] observe::Sampler& sampler() { return *sampler_; }
  /// An API command holds this while the database is failing, so that only one waits for it.
  [[nodiscard]] std::mutex& trial() { return trial_; }

 private:
  void add_feature_figures(const std::shared_ptr<Database>& tables, Deadline deadline,
                           observe::Sample& sample) const;

  const std::string name_;
  Sampling& sampling_;
  std::mutex trial_;
  mutable Mutex mutex_;
  std::shared_ptr<const Session> session_ POSTRIDER_GUARDED_BY(mutex_);
  std::string failure_ POSTRIDER_GUARDED_BY(mutex_);
  observe::Metrics metrics_;
  observe::Health health_;
  std::unique_ptr<observe::Sampler> sampler_;
};

}  // namespace postrider::cli
