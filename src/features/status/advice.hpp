#pragma once
/// \file
/// The advice that needs rows of the database. What the role may not read only makes it less exact.

#include <cstdint>
#include <string>
#include <vector>

#include "cli/session.hpp"
#include "features/common/readers.hpp"
#include "observe/sampler.hpp"

namespace postrider::cli {

/// Names the types of the `count` held events. Cost: it reads the oldest 10,000 of them.
[[nodiscard]] observe::Explanation explain_held_events(Tables& tables, std::int64_t count,
                                                       Readers readers);

/// Returns lines on why the first late work waits, and on dead letters that no retry can help.
[[nodiscard]] std::string repair_details(const Session& session,
                                         const std::vector<observe::Problem>& problems);

}  // namespace postrider::cli
