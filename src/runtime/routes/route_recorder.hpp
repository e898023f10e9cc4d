#pragma once
/// \file
/// Stores a relay's routes and their health, on a connection of its own. The relay
/// never waits for it, and it has no connection open while nothing changes. Only a relay that
/// sends on a route reports on it; see report_fence.hpp.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include <postrider/observer.hpp>

#include "base/mutex.hpp"
#include "runtime/routes/report_fence.hpp"
#include "runtime/routes/route_history.hpp"
#include "service/service.hpp"

namespace postrider::inspect {

struct RouteRecorderOptions {
  std::string relay;  ///< its name
  RecordedRoutes routes;
  std::function<std::unique_ptr<Database>()> connect;
};

/// Passes every notice on to `next`. It borrows that and the clock. `finish` writes what is left,
/// and takes a few seconds at most.
class RouteRecorder final : public Observer, public service::Service {
 public:
  RouteRecorder(RouteRecorderOptions options, Observer& next, const Clock& clock);

  Result<service::Next> step(const service::Context& context) override;
  void finish(const service::Context& context) override;
  void notice(const Notice& notice) override;
  /// Call it with every grant, before the relay acts on it.
  void note_grant(const std::string& owner, const LeaseGrant& grant);

 private:
  struct Outage {
    std::string code;
    std::string detail;
    Instant since;
    std::optional<Instant> probe_at;
    /// The failure may be that of a message whose lease was lost. It is not reported until the
    /// route fails again.
    bool is_doubtful = false;
    bool has_failed_probe = false;
  };
  /// What has not been written yet.
  struct Changes {
    std::set<std::string> routes;
    std::optional<Instant> lease_gained_at;
    /// When to delete the reports that a change of the leases has left without a sender.
    std::optional<Instant> cleanup_at;
  };
  struct Batch {
    Changes changes;
    std::map<std::string, Outage> outages;
    KnownLeases leases;
  };

  void record(const Notice& notice);
  void note_outage(const Notice& notice) POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] bool is_doubtful(const std::string& row, const Outage& outage) const
      POSTRIDER_REQUIRES(mutex_);
  void plan_cleanup() POSTRIDER_REQUIRES(mutex_);
  [[nodiscard]] const RecordedRoute* configured(const std::string& route) const;
  [[nodiscard]] bool is_job_route(const std::string& route) const;
  /// Returns when the next write is due, or nothing if all is written.
  [[nodiscard]] std::optional<Instant> write_due_at();
  /// The last write includes a cleanup that is not due yet.
  void write_changes(bool is_last);
  void put_back(const Changes& changes);
  /// Returns false if a takeover has come in between, so that nothing may have been written.
  [[nodiscard]] Result<bool> commit(const Batch& batch) const;
  Result<void> write(Tables& tables, const Batch& batch, const ReportFence& fence) const;
  [[nodiscard]] bool should_delete(const std::string& row, const std::string& writer,
                                   const Batch& batch, const ReportFence& fence) const;
  Result<void> write_outage(Tables& tables, const std::string& route, const Outage& outage,
                            const ReportFence& fence, Timestamp steady_epoch) const;

  const RouteRecorderOptions options_;
  Observer& next_;
  const Clock& clock_;
  Instant earliest_write_;
  bool has_failed_ = false;
  Mutex mutex_;
  std::map<std::string, Outage> outages_ POSTRIDER_GUARDED_BY(mutex_);
  Changes changes_ POSTRIDER_GUARDED_BY(mutex_);
  KnownLeases leases_ POSTRIDER_GUARDED_BY(mutex_);
  /// The relay may still act on these, as it learns of a grant after the recorder.
  KnownLeases previous_leases_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::inspect
