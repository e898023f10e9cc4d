#pragma once
/// \file
/// The options of a job whose columns came after the first releases: `fairness_key` and
/// `expires_at`. A statement of their own writes them, so jobs without them need no migration.

#include <optional>
#include <string>
#include <vector>

#include <postrider/job_operations.hpp>
#include <postrider/store_values.hpp>

#include "store/sql/connection.hpp"

namespace postrider::store::jobs {

/// Asks the database each time until it has been migrated, and then no more.
class LateOptionColumns {
 public:
  /// Requires: the connection is ready.
  [[nodiscard]] Result<bool> exist(Session& session);
  /// Call it after an error, because the migration may have been rolled back.
  void forget() noexcept { exist_ = false; }

 private:
  bool exist_ = false;
};

[[nodiscard]] inline bool has_late_options(const NewJob& job) {
  return job.expires_at || !job.policy.fairness_key.empty();
}

/// Completes a job that this transaction has inserted. It runs no statement if there is nothing to
/// write.
Result<void> write_late_options(Session& session, const DeliveryId& id, const NewJob& job);
/// Gives the new generations of dead letters what their previous ones had.
Result<void> inherit_late_options(Session& session, const std::vector<DeliveryId>& ids);
Result<void> read_late_options(Session& session, JobDetail& job);

}  // namespace postrider::store::jobs
