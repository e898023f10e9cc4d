#include "base/duration.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>

#include "base/text.hpp"

namespace postrider {
namespace {

struct Unit {
  std::int64_t in_ms;
  std::array<std::string_view, 5> names;  // The first one is printed.
};
constexpr Unit week_unit{604'800'000, {"w", "wk", "wks", "week", "weeks"}};
constexpr Unit day_unit{86'400'000, {"d", "day", "days"}};
constexpr Unit hour_unit{3'600'000, {"h", "hr", "hrs", "hour", "hours"}};
constexpr Unit minute_unit{60'000, {"m", "min", "mins", "minute", "minutes"}};
constexpr Unit second_unit{1000, {"s", "sec", "secs", "second", "seconds"}};
constexpr Unit millisecond_unit{1, {"ms", "msec", "millis", "millisecond", "milliseconds"}};
constexpr std::int64_t most_ms = 1'000'000'000'000'000;  // far from overflow wherever it is added
constexpr std::size_t max_fraction_digits = 9;

/// Removes the characters before the first one of `stops` from `text`, and returns them.
std::string_view cut_until(std::string_view& text, std::string_view stops) {
  const auto part = text.substr(0, text.find_first_of(stops));
  text.remove_prefix(part.size());
  return part;
}

bool has_only_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

std::optional<std::int64_t> unit_length(std::string_view name) {
  if (name.empty()) return std::nullopt;
  std::string lower(name);
  for (auto& c : lower)
    c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  for (const auto& unit :
       {week_unit, day_unit, hour_unit, minute_unit, second_unit, millisecond_unit}) {
    if (std::ranges::count(unit.names, std::string_view(lower)) > 0) return unit.in_ms;
  }
  return std::nullopt;
}

/// Multiplies a number such as "2" or "1.5" by a unit.
std::optional<std::int64_t> scaled(std::string_view number, std::int64_t unit_ms) {
  const auto whole_digits = cut_until(number, ".");
  std::int64_t whole = 0;
  const auto read =
      std::from_chars(whole_digits.data(), whole_digits.data() + whole_digits.size(), whole);
  if (read.ec != std::errc() || whole > most_ms / unit_ms) return std::nullopt;
  if (number.empty()) return whole * unit_ms;
  number.remove_prefix(1);
  if (!has_only_digits(number)) return std::nullopt;
  std::int64_t numerator = 0;
  std::int64_t denominator = 1;
  for (const char digit : number.substr(0, max_fraction_digits)) {
    numerator = numerator * 10 + (digit - '0');
    denominator *= 10;
  }
  return whole * unit_ms + (numerator * unit_ms + denominator / 2) / denominator;
}

}  // namespace

std::optional<milliseconds> parse_duration(std::string_view text) {
  text = trimmed(text);
  if (text.empty()) return std::nullopt;
  if (has_only_digits(text)) {
    const auto length = scaled(text, second_unit.in_ms);
    return length ? std::optional(milliseconds(*length)) : std::nullopt;
  }
  std::int64_t total = 0;
  std::int64_t previous_unit = most_ms;
  while (!text.empty()) {
    const auto number = text.substr(0, text.find_first_not_of("0123456789."));
    text.remove_prefix(number.size());
    const auto name = trimmed(cut_until(text, "0123456789"));
    const auto unit = unit_length(name);
    if (!unit || *unit >= previous_unit) return std::nullopt;
    if (name == "M" && previous_unit != hour_unit.in_ms) return std::nullopt;
    const auto length = scaled(number, *unit);
    if (!length || *length > most_ms - total) return std::nullopt;
    total += *length;
    previous_unit = *unit;
  }
  return milliseconds(total);
}

std::string duration_text(milliseconds duration) {
  for (const auto& unit : {day_unit, hour_unit, minute_unit, second_unit, millisecond_unit}) {
    if (duration.count() != 0 && duration.count() % unit.in_ms == 0) {
      return std::to_string(duration.count() / unit.in_ms).append(unit.names.front());
    }
  }
  return "0s";
}

}  // namespace postrider
