#pragma once
/// \file
/// Arranges the features under the headings of `postrider --help`.

#include <string_view>
#include <vector>

#include "cli/feature.hpp"

namespace postrider::cli {

/// The help lists every top-level command of `features` under `heading`.
struct FeatureGroup {
  std::string_view heading;
  std::vector<Feature> features;
};

/// Records the headings and calls `install_features`. A program calls this function, not that one.
void install_feature_groups(const std::vector<FeatureGroup>& groups);

}  // namespace postrider::cli
