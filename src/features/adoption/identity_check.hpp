#pragma once
/// \file
/// Says which ids the events of an adopted table will have.

#include "features/adoption/preview.hpp"

namespace postrider::adoption {

/// Adds its notes and concerns to `preview`.
[[nodiscard]] Result<void> check_identity(Tables& tables, const AdoptionPlan& plan,
                                          AdoptionPreview& preview);

}  // namespace postrider::adoption
