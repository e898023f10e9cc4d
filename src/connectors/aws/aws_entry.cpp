#include "connectors/aws/aws_entry.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/digest.hpp"
#include "connectors/common/envelope.hpp"
#include "connectors/common/message_limits.hpp"
#include "connectors/common/transport_headers.hpp"

namespace postrider::aws {
namespace {

constexpr std::size_t max_group_id_bytes = 128;
constexpr publisher::Binding aws_binding{.attribute_prefix = "",
                                         .content_type_header = "content-type"};

/// The event's own headers come before the two numbers, because subscriptions filter on them.
Attributes headers_of(const Event& event, const publisher::Envelope& envelope,
                      MessageFormat format) {
  constexpr std::size_t usual_count = 10;
  Attributes headers;
  headers.reserve(usual_count);
  Attributes numbers;
  for_each_header(
      event, envelope, format, aws_binding, [&](std::string_view name, std::string_view value) {
        const bool is_number =
            name == publisher::seq_header || name == publisher::aggregate_version_header;
        (is_number ? numbers : headers).emplace_back(name, value);
      });
  for (auto& number : numbers)
    headers.push_back(std::move(number));
  return headers;
}

std::string group_id_of(const Event& event, MessageFormat format) {
  auto key = publisher::partition_key(event, format);
  if (!key) return event.id.value().to_string();
  const auto is_visible = [](char c) { return c > ' ' && c < '\x7f'; };
  if (key->size() <= max_group_id_bytes && std::ranges::all_of(*key, is_visible)) return *key;
  const auto digest = sha256({*key});
  return fmt::format("sha256:{:02x}", fmt::join(digest, ""));
}

/// With the generation, a message that an operator sends again is not dropped as a duplicate.
std::string deduplication_id_of(const Message& message, bool deduplicate) {
  if (!deduplicate) {
    return fmt::format("{}:{}", message.dispatch_id.value().to_string(), message.attempt.value());
  }
  const auto id = message.event->id.value().to_string();
  return message.generation == 1 ? id : fmt::format("{}:{}", id, message.generation);
}

}  // namespace

Result<Entry> entry_of(const Message& message, const AwsOptions& options, const Address& address) {
  const auto& event = *message.event;
  auto fits = publisher::check_bytes("The payload", event.payload.size(), max_payload_bytes);
  if (!fits) return std::move(fits).error();
  const auto envelope = publisher::wrap_body(event, options.format, aws_binding);
  Entry entry;
  entry.content =
      encode_content(envelope.body(event), headers_of(event, envelope, options.format.kind));
  fits = publisher::check_bytes("The encoded message with its attributes", entry.content.bytes(),
                                max_message_bytes);
  if (!fits) return std::move(fits).error();
  if (address.is_fifo() || options.fair_queue) {
    entry.group_id = group_id_of(event, options.format.kind);
  }
  if (address.is_fifo()) entry.deduplication_id = deduplication_id_of(message, options.deduplicate);
  return entry;
}

}  // namespace postrider::aws
