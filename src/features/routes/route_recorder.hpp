#pragma once
/// \file
/// Stores a relay's routes and their health, from a thread and a connection of its own. The relay
/// never waits for it, and it has no connection open while nothing changes.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include <postrider/observer.hpp>

#include "base/mutex.hpp"
#include "features/routes/route_history.hpp"

namespace postrider::inspect {

struct RouteRecorderOptions {
  std::string relay;  ///< its name
  RecordedRoutes routes;
  std::function<std::unique_ptr<SagaStore>()> connect;
  /// Called once, from the recorder's thread, if the tables are missing or not granted.
  std::function<void(const Error&)> on_unavailable;
};

/// Passes every notice on to `next`, which it borrows. The destructor writes what is left, and
/// takes a few seconds at most.
class RouteRecorder final : public Observer {
 public:
  RouteRecorder(RouteRecorderOptions options, Observer& next);
  ~RouteRecorder() override;
  RouteRecorder(const RouteRecorder&) = delete;
  RouteRecorder& operator=(const RouteRecorder&) = delete;

  void notice(const Notice& notice) override;

 private:
  struct Outage {
    std::string code;
    std::string detail;
    Instant since;
    std::optional<Instant> probe_at;
  };
  /// What has not been written yet.
  struct Changes {
    std::set<std::string> routes;
    std::optional<Instant> lease_gained_at;
    /// When to delete the reports of earlier relays about routes that this one finds healthy.
    std::optional<Instant> cleanup_at;
  };
  struct Batch {
    Changes changes;
    std::map<std::string, Outage> outages;
  };

  void note_outage(const Notice& notice) POSTRIDER_REQUIRES(mutex_);
  void run();
  /// Waits until a write is due, but not before `earliest`. Returns nothing after the last write.
  std::optional<Batch> await_batch(Instant earliest, bool write_at_stop);
  void put_back(const Changes& changes);
  Result<void> write(SqlSession& session, const Batch& batch) const;
  Result<void> write_outage(SqlSession& session, const std::string& route, const Outage& outage,
                            bool exists, Timestamp steady_epoch) const;

  const RouteRecorderOptions options_;
  Observer& next_;
  Mutex mutex_;
  Condition changed_;
  std::map<std::string, Outage> outages_ POSTRIDER_GUARDED_BY(mutex_);
  Changes changes_ POSTRIDER_GUARDED_BY(mutex_);
  bool stopping_ POSTRIDER_GUARDED_BY(mutex_) = false;
  std::thread thread_;
};

}  // namespace postrider::inspect
