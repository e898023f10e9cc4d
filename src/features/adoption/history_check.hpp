#pragma once
/// \file
/// Looks for signs that an adoption would send rows that have been sent before, or leave rows
/// behind that have not.

#include <cstdint>
#include <optional>
#include <string>

#include "store/adoption/plan.hpp"

namespace postrider::adoption {

/// Returns the first sign, with what to do instead. `count` is the number of `plan.rows_to_send`.
[[nodiscard]] Result<std::optional<std::string>> find_sent_history(Tables& tables,
                                                                   const AdoptionRequest& request,
                                                                   const AdoptionPlan& plan,
                                                                   std::int64_t count);

/// Returns a sign that a table which gets a trigger has unsent rows, with what to do instead.
[[nodiscard]] Result<std::optional<std::string>> find_waiting_rows(Tables& tables,
                                                                   const AdoptionPlan& plan);

}  // namespace postrider::adoption
