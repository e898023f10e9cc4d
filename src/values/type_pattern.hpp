#pragma once
/// \file
/// The patterns by which routes, subscribers and the filters of commands select event types: a
/// type such as order.placed, a prefix such as order.*, or * for all. In SQL, the word
/// `{type_matches}` does the same.

#include <optional>
#include <string>
#include <string_view>

namespace postrider {

[[nodiscard]] bool type_matches(std::string_view pattern, std::string_view type) noexcept;

/// Returns what is wrong with a pattern that is empty, or that has a star in another place.
[[nodiscard]] std::optional<std::string> type_pattern_fault(std::string_view pattern);

}  // namespace postrider
