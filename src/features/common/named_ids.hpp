#pragma once
/// \file
/// The ids of jobs and deliveries that a command takes in place of a filter.

#include <string>
#include <string_view>
#include <vector>

#include "runtime/session/session.hpp"

namespace postrider::cli {

/// Fails with `invalid_argument` at the first id that no job or delivery has, in whatever state.
/// `list_command` is the command that shows the ids, such as "job list".
[[nodiscard]] Result<void> check_ids_exist(const runtime::Session& session,
                                           const std::vector<std::string>& ids,
                                           std::string_view list_command);

}  // namespace postrider::cli
