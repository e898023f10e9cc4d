#pragma once
/// \file
/// How an event is laid out as a message. For the headers, see docs/integrations/formats.md.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace postrider {

enum class MessageFormat : std::uint8_t {
  plain,                   ///< the payload is the body; the rest travels in headers
  cloudevents,             ///< CloudEvents 1.0, binary mode: `plain` plus attribute headers
  cloudevents_structured,  ///< CloudEvents 1.0, structured mode: one JSON document is the body
  debezium,                ///< what Debezium's outbox event router sends by default
  lean,                    ///< `plain` without the event's position and aggregate
};

inline constexpr std::array message_formats{MessageFormat::plain, MessageFormat::cloudevents,
                                            MessageFormat::cloudevents_structured,
                                            MessageFormat::debezium, MessageFormat::lean};

[[nodiscard]] std::string_view to_string(MessageFormat format) noexcept;
[[nodiscard]] std::optional<MessageFormat> parse_message_format(std::string_view text) noexcept;

/// Part of the options of every destination that has headers.
struct FormatOptions {
  MessageFormat kind = MessageFormat::plain;
  /// The CloudEvents attribute `source`: a URI reference of 1 to 255 bytes. Receivers deduplicate
  /// by source and id, so do not change it while deliveries are open.
  std::string source = "/postrider";
};

}  // namespace postrider
