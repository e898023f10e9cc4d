#pragma once
/// \file
/// Keeps a settle from waiting for an open transaction that holds the unique key of a new job.
///
/// Only the end of that transaction tells whether the job is a duplicate. Until then the job is
/// stored under other names: its route and its job are `deferred_route`, and its transport is a
/// broker, so nobody fetches it. Its own name is in `failure_detail`. It keeps its place in the
/// line of its serial key, and deferred jobs with the same key are duplicates of each other.
/// `JobStore::reroute` later gives it its names back, or deletes it if the key is taken.

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>
#include <postrider/store_values.hpp>

namespace postrider::store {

inline constexpr std::string_view deferred_job_code = "unique_key_locked";

[[nodiscard]] std::string deferred_route(std::string_view route);
/// Such a job takes its key from a running one, and is dropped for a waiting one.
[[nodiscard]] bool claims_unique_key(const NewDelivery& row);

class JobDeferral {
 public:
  /// Runs a request. With `brief`, it must do so under `BriefLockWaits`.
  using Settle = std::function<Result<SettleResult>(const SettleRequest&, bool brief)>;

  /// Settles `request`. If a lock is in the way, it repeats it with the keyed jobs deferred.
  Result<SettleResult> settle(const SettleRequest& request, const Settle& run);

 private:
  /// The route and the key of each job of the last settle that met a lock. Further jobs with these
  /// keys are deferred at once, so that a busy key does not make every settle wait.
  std::set<std::pair<std::string, std::string>> suspects_;
  Deadline suspected_until_ = Deadline::after({});
};

}  // namespace postrider::store
