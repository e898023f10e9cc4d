#pragma once
/// \file
/// What `postrider doctor` reports when nobody recovers jobs, fires schedules or applies retention.

#include <string>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "core/housekeeping/housekeeping_plan.hpp"
#include "runtime/session/session.hpp"

namespace postrider::housekeeping {

struct ObstacleText {
  std::string what;
  std::string fix;
};

[[nodiscard]] ObstacleText describe(core::RetentionObstacle obstacle);

/// Reports only work that is needed, so a database on which nothing has run yet has no finding.
[[nodiscard]] Result<std::vector<Finding>> examine(const runtime::Session& session);

}  // namespace postrider::housekeeping
