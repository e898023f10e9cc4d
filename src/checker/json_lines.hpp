#pragma once
/// \file
/// A history as JSON Lines: one object per record, with its type in the member `kind`.

#include <cstddef>
#include <string>
#include <string_view>

#include <postrider/result.hpp>

#include "checker/records.hpp"

namespace postrider::checker {

/// Room for an event with tens of thousands of deliveries.
inline constexpr std::size_t most_line_bytes = 16U << 20U;

/// Without the newline. Bytes that are not UTF-8 are replaced.
[[nodiscard]] std::string to_line(Record record);

/// A member that is left out has its default.
///
/// Errors: `invalid_argument`, also for an unknown member: a typo must not turn a check off.
[[nodiscard]] Result<Record> parse_line(std::string_view line);

}  // namespace postrider::checker
