#pragma once
/// \file
/// Quantiles of latencies.

#include <algorithm>
#include <cmath>
#include <vector>

namespace postrider::bench {

/// By nearest rank. Throws when there is no value.
[[nodiscard]] inline double quantile(std::vector<double> values, double share) {
  std::ranges::sort(values);
  const auto rank = std::ceil(share * static_cast<double>(values.size()));
  return values.at(static_cast<std::size_t>(rank) - 1);
}

}  // namespace postrider::bench
