#include "config/time_text.hpp"

#include <string>

#include <fmt/format.h>

#include "base/timestamp_text.hpp"
#include "config/typed_text.hpp"

namespace postrider::config {
namespace {

constexpr std::size_t date_length = 10;        // of "2026-12-01"
constexpr std::size_t length_to_minutes = 16;  // of "2026-12-01T08:00"
constexpr std::size_t microsecond_digits = 6;

/// Returns how far `zone`, which is in lower case, is ahead of UTC.
std::optional<std::chrono::minutes> offset_of(std::string_view zone) {
  if (zone == "z" || zone == "utc" || zone == "gmt") return std::chrono::minutes(0);
  if (!zone.starts_with('+') && !zone.starts_with('-')) return std::nullopt;
  std::string digits(zone.substr(1));
  if (digits.size() == 2) digits += "00";
  if (digits.size() == 5 && digits[2] == ':') digits.erase(2, 1);
  if (digits.size() != 4 || !is_digits(digits)) return std::nullopt;
  const auto hhmm = parse_integer(digits).value_or(0);
  if (hhmm / 100 > 23 || hhmm % 100 > 59) return std::nullopt;
  const std::chrono::minutes ahead(hhmm / 100 * 60 + hhmm % 100);
  return zone.front() == '-' ? -ahead : ahead;
}

}  // namespace

std::optional<Timestamp> parse_time(std::string_view text) {
  const auto lower = lower_case(trimmed(text));
  if (lower.size() <= length_to_minutes) return std::nullopt;
  if (lower[date_length] != 't' && lower[date_length] != ' ') return std::nullopt;
  auto rest = std::string_view(lower).substr(length_to_minutes);
  std::string_view seconds = ":00";
  std::string fraction;
  if (rest.starts_with(':')) {
    seconds = rest.substr(0, seconds.size());
    rest.remove_prefix(seconds.size());
    if (rest.starts_with('.') || rest.starts_with(',')) {
      rest.remove_prefix(1);
      fraction = rest.substr(0, rest.find_first_not_of("0123456789"));
      if (fraction.empty()) return std::nullopt;
      rest.remove_prefix(fraction.size());
    }
  }
  fraction.resize(microsecond_digits, '0');
  auto minute = lower.substr(0, length_to_minutes);
  minute[date_length] = 'T';
  const auto local = parse_timestamp(fmt::format("{}{}.{}Z", minute, seconds, fraction));
  const auto offset = offset_of(trimmed(rest));
  if (!local || !offset) return std::nullopt;
  // An offset can move a time out of the years that have four digits.
  return parse_timestamp(timestamp_text(*local - *offset));
}

}  // namespace postrider::config
