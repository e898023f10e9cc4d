#pragma once

#include <vector>

#include "cli/feature.hpp"

namespace postrider::cli {

[[nodiscard]] Result<std::vector<observe::Backlog>> read_adoption_backlogs(BacklogSource& source);

/// Adoption has no command of its own: its flags belong to `migrate`.
[[nodiscard]] inline Feature adoption_feature() {
  return {.name = "adoption", .read_backlogs = read_adoption_backlogs};
}

}  // namespace postrider::cli
