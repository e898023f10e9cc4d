#pragma once

#include "cli/feature.hpp"

namespace postrider::cli {

/// Adoption has no command of its own: its flags belong to `migrate`.
[[nodiscard]] inline Feature adoption_feature() {
  return {.name = "adoption"};
}

}  // namespace postrider::cli
