#pragma once
/// \file
/// SendMessageBatch of SQS and PublishBatch of SNS. An entry's id is its position in the batch.

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/outcome.hpp>

#include "connectors/aws/aws_entry.hpp"

namespace postrider::aws {

inline constexpr std::size_t max_batch_entries = 10;
/// The default limit of a topic for a whole batch. A larger message is sent alone.
inline constexpr std::size_t max_batch_bytes = 256U << 10U;

[[nodiscard]] std::string_view batch_action(Service service) noexcept;

/// The parameters for `Client::begin`.
[[nodiscard]] std::string batch_parameters(Service service, std::span<const Entry* const> entries);

/// The outcomes of `count` entries, from the body of a successful response. An entry that the body
/// does not mention is `unknown`.
[[nodiscard]] std::vector<Outcome> batch_outcomes(Service service, std::string_view body,
                                                  std::size_t count);

}  // namespace postrider::aws
