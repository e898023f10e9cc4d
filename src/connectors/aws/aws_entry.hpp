#pragma once
/// \file
/// A message as an entry of a batch request.

#include <cstddef>
#include <string>

#include <postrider/publisher/aws.hpp>

#include "connectors/aws/aws_address.hpp"
#include "connectors/aws/aws_message.hpp"

namespace postrider::aws {

/// The most that a queue or topic can be set to accept, for body and attributes together.
inline constexpr std::size_t max_message_bytes = 1U << 20U;
/// This leaves room for the attributes that every message has.
inline constexpr std::size_t max_payload_bytes = max_message_bytes - 2048;

struct Entry {
  Content content;
  std::string group_id;          ///< not sent if it is empty
  std::string deduplication_id;  ///< not sent if it is empty
};

/// Errors: `limit_exceeded` with `reject` if the message is too large.
[[nodiscard]] Result<Entry> entry_of(const Message& message, const AwsOptions& options,
                                     const Address& address);

}  // namespace postrider::aws
