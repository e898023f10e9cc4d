#pragma once
/// \file
/// What `WorkerOptions::held_fetch` means for one worker.

#include <algorithm>
#include <string>
#include <vector>

#include <postrider/worker_values.hpp>

namespace postrider {

/// The queues that the worker serves and that have the option.
[[nodiscard]] inline std::vector<std::string> held_queues(const WorkerOptions& options) {
  std::vector<std::string> queues;
  for (const auto& share : options.queues) {
    const auto matches = [&](const auto& name) { return name == "*" || name == share.queue; };
    if (std::ranges::any_of(options.held_fetch, matches)) queues.push_back(share.queue);
  }
  return queues;
}

}  // namespace postrider
