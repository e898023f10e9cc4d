#pragma once
/// \file
/// The one function that decides what is wrong with the work of a store. `check`, `doctor`,
/// `status`, the dashboard and the metrics only show its result.

#include <vector>

#include "config/settings.hpp"
#include "observe/sampler.hpp"
#include "runtime/problems/checks.hpp"

namespace postrider::runtime {

struct Limits {
  config::AlertSettings alerts;
  bool allow_paused = false;
};

/// Invariant: a check is exceeded exactly if some problem is more than a notice.
struct Assessment {
  Checks checks;
  std::vector<observe::Problem> problems;  ///< The worst comes first.
};

/// It reads nothing but its arguments. What the sample lacks counts as sound.
[[nodiscard]] Assessment assess(const observe::Sample& sample, const Limits& limits);

}  // namespace postrider::runtime
