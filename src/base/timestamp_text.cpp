#include "base/timestamp_text.hpp"

#include <cstdint>

#include <fmt/format.h>

namespace postrider {
namespace {

constexpr std::string_view form = "0000-00-00T00:00:00.000000Z";

bool has_form(std::string_view text) noexcept {
  if (text.size() != form.size()) return false;
  for (std::size_t i = 0; i < form.size(); ++i) {
    const bool digit = text[i] >= '0' && text[i] <= '9';
    if (form[i] == '0' ? !digit : text[i] != form[i]) return false;
  }
  return true;
}

/// Requires: `text` holds digits only.
int number(std::string_view text, std::size_t from, std::size_t digits) noexcept {
  int value = 0;
  for (const char digit : text.substr(from, digits))
    value = value * 10 + (digit - '0');
  return value;
}

void put_number(std::string& text, std::size_t from, std::size_t digits, std::int64_t value) {
  for (auto at = from + digits; at > from; value /= 10)
    text[--at] = static_cast<char>('0' + value % 10);
}

}  // namespace

std::string timestamp_text(Timestamp time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  std::string text(form);  // This runs for every job and event, and fmt is much slower.
  put_number(text, 5, 2, static_cast<unsigned>(date.month()));
  put_number(text, 8, 2, static_cast<unsigned>(date.day()));
  put_number(text, 11, 2, clock.hours().count());
  put_number(text, 14, 2, clock.minutes().count());
  put_number(text, 17, 2, clock.seconds().count());
  put_number(text, 20, 6, clock.subseconds().count());
  const auto year = static_cast<int>(date.year());
  if (year < 0 || year > 9999) return text.replace(0, 4, fmt::format("{:04}", year));
  put_number(text, 0, 4, year);
  return text;
}

std::optional<Timestamp> parse_timestamp(std::string_view text) noexcept {
  if (!has_form(text)) return std::nullopt;
  const std::chrono::year_month_day date(
      std::chrono::year(number(text, 0, 4)),
      std::chrono::month(static_cast<unsigned>(number(text, 5, 2))),
      std::chrono::day(static_cast<unsigned>(number(text, 8, 2))));
  const int hour = number(text, 11, 2);
  const int minute = number(text, 14, 2);
  const int second = number(text, 17, 2);
  if (!date.ok() || hour > 23 || minute > 59 || second > 59) return std::nullopt;
  return Timestamp(std::chrono::sys_days(date)) + std::chrono::hours(hour) +
         std::chrono::minutes(minute) + std::chrono::seconds(second) +
         std::chrono::microseconds(number(text, 20, 6));
}

}  // namespace postrider
