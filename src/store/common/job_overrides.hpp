#pragma once

#include <optional>

#include <postrider/job_operations.hpp>

namespace postrider::store {

/// What some writers of a job choose besides its `EnqueueRequest`.
struct JobOverrides {
  std::optional<Timestamp> now = {};   ///< instead of the database's clock
  std::optional<Timestamp> slot = {};  ///< a schedule's time, from which the expiry then counts
  std::optional<Uuid> id = {};         ///< of a single job, instead of its event's
};

}  // namespace postrider::store
