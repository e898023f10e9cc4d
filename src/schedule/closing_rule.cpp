#include "schedule/closing_rule.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>

namespace postrider::schedule {
namespace {

/// Reads a rule from left to right. After a mistake, the values that it returns mean nothing.
class RuleReader {
 public:
  explicit RuleReader(std::string_view text) : rest_(text) {}

  [[nodiscard]] bool is_valid() const { return is_valid_; }
  [[nodiscard]] std::string_view rest() const { return rest_; }

  void skip_name() {
    const auto end = take('<') ? rest_.find('>') + 1 : rest_.find_first_of("+-,0123456789");
    is_valid_ = is_valid_ && end != 0;
    rest_.remove_prefix(std::min(end, rest_.size()));
  }

  /// Reads `[+-]hh[:mm[:ss]]`.
  std::chrono::seconds time() {
    const int sign = !take('+') && take('-') ? -1 : 1;
    std::chrono::seconds value = std::chrono::hours(number(0, 167));
    if (take(':')) value += std::chrono::minutes(number(0, 59));
    if (take(':')) value += std::chrono::seconds(number(0, 59));
    return sign * value;
  }

  ClosingRule::Change change() {
    using enum ClosingRule::Change::Form;
    ClosingRule::Change found;
    expect(',');
    if (take('M')) {
      found.form = weekday_of_month;
      found.month = number(1, 12);
      expect('.');
      found.week = number(1, 5);
      expect('.');
      found.day = number(0, 6);
    } else {
      found.form = take('J') ? day_without_leap_day : day_of_year;
      found.day = number(0, 365);
    }
    if (take('/')) found.local_time = time();
    return found;
  }

 private:
  bool take(char wanted) {
    const bool is_next = rest_.starts_with(wanted);
    if (is_next) rest_.remove_prefix(1);
    return is_next;
  }

  void expect(char wanted) { is_valid_ = take(wanted) && is_valid_; }

  int number(int minimum, int maximum) {
    int value = -1;
    const auto* const end = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value).ptr;
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
    is_valid_ = is_valid_ && value >= minimum && value <= maximum;
    return std::clamp(value, minimum, maximum);
  }

  std::string_view rest_;
  bool is_valid_ = true;
};

std::uint64_t big_endian_at(std::string_view file, std::size_t at, std::size_t bytes) {
  std::uint64_t value = 0;
  for (const char byte : file.substr(std::min(at, file.size()), bytes))
    value = value << 8U | static_cast<unsigned char>(byte);
  return value;
}

/// The file has two headers. Each ends with six counts, and the second one's times have 8 bytes.
SystemSeconds last_transition_in(std::string_view file) {
  constexpr std::size_t header_bytes = 44;
  const auto count = [&](std::size_t header, std::size_t index) {
    return static_cast<std::size_t>(big_endian_at(file, header + 20 + 4 * index, 4));
  };
  const auto second = header_bytes + count(0, 0) + count(0, 1) + 8 * count(0, 2) + 5 * count(0, 3) +
                      6 * count(0, 4) + count(0, 5);
  const auto transitions = count(second, 3);
  if (transitions == 0) return SystemSeconds::min();
  const auto time = big_endian_at(file, second + header_bytes + 8 * (transitions - 1), 8);
  return SystemSeconds(std::chrono::seconds(static_cast<std::int64_t>(time)));
}

std::chrono::sys_days day_of_change(const ClosingRule::Change& change, std::chrono::year year) {
  using enum ClosingRule::Change::Form;
  const std::chrono::sys_days first(year / 1 / 1);
  if (change.form == day_of_year) return first + std::chrono::days(change.day);
  if (change.form == day_without_leap_day)
    return first + std::chrono::days(change.day - (year.is_leap() && change.day >= 60 ? 0 : 1));
  const std::chrono::weekday weekday(static_cast<unsigned>(change.day));
  const auto month = year / change.month;
  if (change.week == 5) return month / weekday[std::chrono::last];
  return month / weekday[static_cast<unsigned>(change.week)];
}

}  // namespace

Result<std::optional<ClosingRule>> ClosingRule::of_file(std::string_view file) {
  const std::optional<ClosingRule> none;
  // The first version of the format has no rule.
  if (!file.starts_with("TZif") || big_endian_at(file, 4, 1) == 0 || !file.ends_with('\n'))
    return none;
  file.remove_suffix(1);
  RuleReader reader(file.substr(file.rfind('\n') + 1));
  if (reader.rest().empty()) return none;
  ClosingRule rule;
  rule.last_transition_ = last_transition_in(file);
  reader.skip_name();
  rule.standard_offset_ = -reader.time();
  if (reader.is_valid() && reader.rest().empty()) return none;
  reader.skip_name();
  rule.summer_offset_ = reader.rest().starts_with(',')
                            ? rule.standard_offset_ + std::chrono::hours(1)
                            : -reader.time();
  rule.begin_ = reader.change();
  rule.end_ = reader.change();
  if (!reader.is_valid() || !reader.rest().empty()) {
    return Error{ErrorCode::invalid_argument, Disposition::reject,
                 "its file ends with a rule that cannot be read", "schedule", ""};
  }
  // This is how the format says that it is summer time all year.
  constexpr std::chrono::year any{2001};
  if (rule.summer_ends(any) == rule.summer_begins(any + std::chrono::years(1))) return none;
  return std::optional(rule);
}

ZoneSpan ClosingRule::correct(ZoneSpan listed, SystemSeconds at) const {
  constexpr SystemSeconds latest(std::chrono::sys_days(std::chrono::year(30'000) / 1 / 1));
  const auto from = std::max({at, last_transition_, SystemSeconds()});
  if (listed.end <= last_transition_ || from > latest) return listed;
  const auto year = std::chrono::year_month_day(std::chrono::floor<std::chrono::days>(from)).year();
  const auto apply = [&](SystemSeconds change, auto before, auto after) {
    if (change <= last_transition_) return;
    if (change > at) {
      listed.end = std::min(listed.end, change);
    } else if (change > listed.begin) {
      listed = {change, listed.end, after, before};
    }
  };
  for (auto each = year - std::chrono::years(1); each <= year + std::chrono::years(1); ++each) {
    apply(summer_begins(each), standard_offset_, summer_offset_);
    apply(summer_ends(each), summer_offset_, standard_offset_);
  }
  return listed;
}

SystemSeconds ClosingRule::summer_begins(std::chrono::year year) const {
  return day_of_change(begin_, year) + begin_.local_time - standard_offset_;
}

SystemSeconds ClosingRule::summer_ends(std::chrono::year year) const {
  return day_of_change(end_, year) + end_.local_time - summer_offset_;
}

}  // namespace postrider::schedule
