#pragma once
/// \file
/// Deliveries as people and scripts see them.

#include <string>
#include <vector>

#include <postrider/listing.hpp>

#include "features/common/fields.hpp"

namespace postrider::cli {

[[nodiscard]] std::string deliveries_text(const std::vector<ListedDelivery>& deliveries,
                                          const Console& console);
[[nodiscard]] Fields delivery_fields(const ListedDelivery& listed);

/// Returns the one time that matters in the delivery's status.
[[nodiscard]] std::string status_time_text(const Delivery& delivery);

}  // namespace postrider::cli
