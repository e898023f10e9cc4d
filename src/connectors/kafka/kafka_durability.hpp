#pragma once
/// \file
/// Finds the settings of a topic under which a change of leader loses acknowledged records.

#include <string>

#include <postrider/clock.hpp>

#include "connectors/kafka/kafka_client.hpp"

namespace postrider::kafka {

/// Returns a warning, or an empty string if there is none or the user may not see the settings.
[[nodiscard]] std::string failover_risk(const Client& client, const rd_kafka_metadata_topic& topic,
                                        Deadline deadline);

}  // namespace postrider::kafka
