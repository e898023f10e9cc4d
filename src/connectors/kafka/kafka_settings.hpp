#pragma once
/// \file
/// From our options to librdkafka's configuration.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <postrider/broker/kafka.hpp>
#include <postrider/result.hpp>

#include "connectors/kafka/kafka_handles.hpp"

namespace postrider::kafka {

/// Names and values; a later one overrides an earlier one.
using Properties = std::vector<std::pair<std::string, std::string>>;

/// Every fault of `cluster`, one sentence each. None quotes a value, which may be a secret.
[[nodiscard]] std::vector<std::string> faults_of(const KafkaCluster& cluster);

/// The properties of `role` (producer or consumer) and of `cluster`, which has the last word.
///
/// Requires: `cluster` has no faults.
/// Errors: `config_invalid` when librdkafka was built without a feature, such as TLS.
[[nodiscard]] Result<Owned<rd_kafka_conf_t>> configure(const KafkaCluster& cluster,
                                                       Properties role);

/// The last value that `cluster.properties` gives the property `name`.
[[nodiscard]] std::optional<std::string> property_of(const KafkaCluster& cluster,
                                                     std::string_view name);

/// True when the URL names a single server, by its IPv4 address.
[[nodiscard]] bool has_one_address(const KafkaCluster& cluster) noexcept;

[[nodiscard]] bool is_topic_name(std::string_view name) noexcept;

}  // namespace postrider::kafka
