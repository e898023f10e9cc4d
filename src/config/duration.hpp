#pragma once
#include <string>
#include <string_view>

#include "base/duration.hpp"

namespace postrider::config {

using postrider::duration_text;
using postrider::parse_duration;

/// Examples of what `parse_duration` reads, for messages.
inline constexpr std::string_view duration_examples = "500ms, 5s, 2m, 1h30m or 7d";

/// Whether `text` is a number without a unit, other than zero. Its author may not mean seconds.
[[nodiscard]] bool lacks_unit(std::string_view text);
/// Returns the message that refuses such a `number` for `name`, after which data is deleted.
[[nodiscard]] std::string missing_unit_text(std::string_view name, std::string_view number);

}  // namespace postrider::config
