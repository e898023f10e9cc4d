#pragma once
/// \file
/// Times as people and other programs write them.

#include <optional>
#include <string_view>

#include <postrider/clock.hpp>

namespace postrider::config {

/// What `parse_time` reads, for messages.
inline constexpr std::string_view time_advice =
    "a date, a time and a time zone, such as 2026-12-01T08:00:00Z or 2026-12-01 08:00+02:00";

/// Reads RFC 3339 and its common variants: a space in place of the T, no seconds, any number of
/// fractional digits (cut to microseconds), and the zones Z, UTC, GMT, +02, +0200 and +02:00.
/// A time without a zone is refused, and so is a time or an offset that does not exist.
[[nodiscard]] std::optional<Timestamp> parse_time(std::string_view text);

}  // namespace postrider::config
