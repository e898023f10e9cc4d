#pragma once
/// \file
/// What the runners of commands share: the environment of a handler, and showing its output.

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace postrider::runner {

/// Returns this process's environment with `added`, but without `withheld` and without the
/// variables POSTRIDER_…, which may hold the database's password.
[[nodiscard]] std::vector<std::string> handler_environment(
    const std::map<std::string, std::string>& added, const std::vector<std::string>& withheld);

/// Drops what cannot be written at once, so that a slow reader does not hold up the jobs.
void write_to_standard_error(std::string_view text);

}  // namespace postrider::runner
