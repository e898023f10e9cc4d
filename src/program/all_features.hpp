#pragma once

#include <vector>

#include "cli/feature.hpp"

namespace postrider::cli {

/// Returns the features in the order in which the help lists their commands.
[[nodiscard]] std::vector<Feature> all_features();

}  // namespace postrider::cli
