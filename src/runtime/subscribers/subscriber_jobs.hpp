#pragma once
/// \file
/// Fits the jobs that were made for any version of a subscriber to this worker's version.

#include <map>
#include <string>
#include <vector>

#include "base/mutex.hpp"
#include "engine/reserving_store.hpp"
#include "runtime/session/session.hpp"
#include "runtime/subscribers/diverted_jobs.hpp"
#include "values/route_registry.hpp"

namespace postrider::runtime {

/// Answers a job whose event has a type that this process does not handle on `route`.
[[nodiscard]] JobOutcome without_handler(const Session& session, const std::string& route,
                                         const std::string& type);

/// Ownership: borrows the session. Thread safety: any thread.
class SubscriberJobs {
 public:
  explicit SubscriberJobs(const Session& session) : session_(session) {}

  /// Requires: no job has been fitted yet.
  void finish(const std::vector<Route>& retired);
  void follow(const std::vector<Route>& subscribers, const RouteRegistry& registry);
  /// Gives the job the name of its handler here, or diverts it if that does not take its type.
  [[nodiscard]] DivertedJob fit(Task& task);
  /// `follow` tells it under which names the worker's subscribers may be stored.
  [[nodiscard]] engine::ReservedJobs& reserved() { return reserved_; }

 private:
  const Session& session_;
  std::vector<Route> finishing_;
  engine::ReservedJobs reserved_;
  Mutex mutex_;
  std::map<std::string, Route> by_any_name_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::runtime
