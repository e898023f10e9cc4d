#pragma once
/// \file
/// Looks for rows of a framework's table that an adoption would miss or send twice.

#include "features/adoption/preview.hpp"

namespace postrider::adoption {

/// Adds its notes and concerns to `preview`. Requires: the rows to send are counted.
[[nodiscard]] Result<void> check_framework(Tables& tables, const AdoptionPlan& plan,
                                           AdoptionPreview& preview);

}  // namespace postrider::adoption
