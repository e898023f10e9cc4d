#pragma once
/// \file
/// Conversions of strings that do not depend on the locale.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace postrider {

/// Converts the ASCII letters of `text` to lower case.
[[nodiscard]] std::string lower_case(std::string_view text);
[[nodiscard]] std::string upper_case(std::string_view text);

/// Returns `text` without spaces, tabs and line breaks at either end.
[[nodiscard]] std::string_view trimmed(std::string_view text);

/// Removes and returns what precedes the first `separator`, or everything when there is none.
std::string_view take_until(std::string_view& text, std::string_view separator);

/// Empty parts are kept.
[[nodiscard]] std::vector<std::string> split(std::string_view text, char separator);

/// Returns nothing if a % is not followed by two hexadecimal digits. It also refuses %00, which
/// would cut the value short in a C library.
[[nodiscard]] std::optional<std::string> percent_decoded(std::string_view text);

/// Appends `text` as a JSON string, with its quotes. Requires: `text` is valid UTF-8.
void append_json_string(std::string& out, std::string_view text);

}  // namespace postrider
