#pragma once
/// \file
/// The only place that reads the codes of libnats and of JetStream.

#include <cstdint>
#include <string_view>

#include <nats/nats.h>

#include "connectors/common/error_row.hpp"

namespace postrider::nats {

/// Of a call of libnats. One that is not in the table is an outage.
[[nodiscard]] const broker::ErrorRow& find_error(natsStatus status);
[[nodiscard]] Error error_of(natsStatus status);

/// Of `err_code` in a reply of JetStream. One that is not in the table is `in_doubt`.
/// JetStream has one code for every failure to store, which `description` tells apart.
[[nodiscard]] const broker::ErrorRow& find_jetstream_error(std::int64_t code,
                                                           std::string_view description = {});

/// The outcome of a message that JetStream answered with the error of `row`.
[[nodiscard]] Outcome outcome_of_failure(const broker::ErrorRow& row);

}  // namespace postrider::nats
