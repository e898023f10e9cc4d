#pragma once
#include <optional>
#include <string>
#include <string_view>

#include <postrider/clock.hpp>

namespace postrider {

/// Reads numbers with units from weeks to milliseconds, the largest first: "500ms", "1.5s",
/// "5 min", "1h30m", "1m 31s". A whole number without a unit means seconds. The result is rounded
/// to milliseconds and is never negative. Months and years are refused because their length varies,
/// and so is "3M", which may mean months.
[[nodiscard]] std::optional<milliseconds> parse_duration(std::string_view text);

/// The shortest text that `parse_duration` reads back, in the largest unit without a fraction.
[[nodiscard]] std::string duration_text(milliseconds duration);

}  // namespace postrider
