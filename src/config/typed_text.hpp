#pragma once
/// \file
/// Words and numbers as people type them into flags, variables and files.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/text.hpp"

namespace postrider::config {

inline constexpr std::string_view utf8_byte_order_mark = "\xEF\xBB\xBF";

/// Returns `text` without the line breaks at its end, which editors and `echo` add to a value.
[[nodiscard]] std::string_view without_final_line_breaks(std::string_view text);

using postrider::lower_case;
using postrider::trimmed;

/// Whether `text` consists of one or more decimal digits.
[[nodiscard]] bool is_digits(std::string_view text);

/// Whether `text` begins with a byte order mark of UTF-16, which PowerShell writes by default.
[[nodiscard]] bool is_utf16(std::string_view text);

/// Reads a decimal integer with an optional sign, leading zeros, and underscores between digits.
/// "1,000" and "1.000" are refused, because their meaning depends on the writer's locale.
[[nodiscard]] std::optional<std::int64_t> parse_integer(std::string_view text);

/// Reads true, false, yes, no, on, off, 1 and 0, in either case.
[[nodiscard]] std::optional<bool> parse_boolean(std::string_view text);

}  // namespace postrider::config
