#pragma once

#include <vector>

#include "cli/feature_group.hpp"

namespace postrider::cli {

/// Returns the features in the order, and under the headings, in which the help lists them.
[[nodiscard]] std::vector<FeatureGroup> all_features();

}  // namespace postrider::cli
