#pragma once
/// \file
/// Shows problems as lines, as JSON, and as the findings of `doctor`.

#include <string>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include <postrider/diagnosis.hpp>

#include "cli/console.hpp"
#include "observe/problem.hpp"

namespace postrider::cli {

/// Returns a paragraph that starts with a blank line, or nothing if there are no problems.
[[nodiscard]] std::string problems_text(const std::vector<observe::Problem>& problems,
                                        const Console& console);
[[nodiscard]] nlohmann::ordered_json problems_json(const std::vector<observe::Problem>& problems);
[[nodiscard]] Finding finding_of(const observe::Problem& problem);

}  // namespace postrider::cli
