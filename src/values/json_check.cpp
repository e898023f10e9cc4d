#include "values/json_check.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "values/name_check.hpp"

namespace postrider {
namespace {

/// Returns the position, counted from 1, of the first fault in `text`, which is not JSON.
/// Throws `out_of_range` if that is a number.
std::size_t json_fault_position(std::string_view text) {
  try {
    [[maybe_unused]] const auto parsed = nlohmann::json::parse(text);
    return text.starts_with('\xEF') ? 1 : text.find('\0') + 1;
  } catch (const nlohmann::json::parse_error& fault) {
    return fault.byte;
  }
}

}  // namespace

bool declares_json(std::string_view content_type) {
  const auto media_type = lower_case(content_type.substr(0, content_type.find_first_of("; ")));
  return media_type.ends_with("/json") || media_type.ends_with("+json");
}

// The parser skips a byte order mark and stops at a zero byte, which other parsers refuse.
bool is_json_text(std::string_view text) {
  return !text.starts_with('\xEF') && text.find('\0') == std::string_view::npos &&
         nlohmann::json::accept(text);
}

Result<void> check_json(std::string_view what, std::string_view text) {
  if (is_json_text(text)) return {};
  try {
    return invalid_value(
        fmt::format("{} is not valid JSON at byte {}. Put names and strings in double quotes, and "
                    "save files as UTF-8, not as UTF-16.",
                    what, json_fault_position(text)));
  } catch (const nlohmann::json::out_of_range&) {
    return invalid_value(fmt::format(
        "{} has a number beyond the range of a double. Write that number as a string.", what));
  }
}

}  // namespace postrider
