#include "store/mariadb/outbox/mariadb_read_mark.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>

#include "base/digest.hpp"

namespace postrider::store::mariadb {
namespace {

Error no_mark() {
  return {ErrorCode::invalid_argument, Disposition::stop,
          "the read mark is not one of this store. Start from a default-constructed mark.",
          "mariadb", ""};
}

/// Takes digits off `text`. Nothing when there are none or too many.
std::optional<std::int64_t> take_number(std::string_view& text) {
  std::int64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc() || text.front() == '-') return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
  return number;
}

bool take_character(std::string_view& text, char wanted) {
  if (text.empty() || text.front() != wanted) return false;
  text.remove_prefix(1);
  return true;
}

std::optional<Missing> take_missing(std::string_view& text) {
  Missing missing;
  const auto first = text.empty() ? std::nullopt : take_number(text);
  if (!first) return std::nullopt;
  missing.first = missing.last = *first;
  if (take_character(text, '-')) {
    const auto last = text.empty() ? std::nullopt : take_number(text);
    if (!last || *last <= *first) return std::nullopt;
    missing.last = *last;
  }
  if (!take_character(text, '@') || text.empty()) return std::nullopt;
  const auto since = take_number(text);
  if (!since) return std::nullopt;
  missing.since_ms = *since;
  return missing;
}

/// Makes an ascending list free of overlaps; what both have is missing from the later time on.
std::vector<Missing> without_overlap(std::vector<Missing> all) {
  std::sort(all.begin(), all.end(),
            [](const Missing& a, const Missing& b) { return a.first < b.first; });
  std::vector<Missing> merged;
  for (const auto& range : all) {
    if (merged.empty() || merged.back().last < range.first) {
      merged.push_back(range);
      continue;
    }
    merged.back().last = std::max(merged.back().last, range.last);
    merged.back().since_ms = std::max(merged.back().since_ms, range.since_ms);
  }
  return merged;
}

bool can_hold_a_row(const Missing& gap, std::int64_t step) {
  return gap.first <= gap.last && gap.last - gap.first != step - 2;
}

/// Ranges of different minutes stay apart, or the oldest numbers would never be given up.
void append_range(std::vector<Missing>& ranges, const Missing& next, bool may_join) {
  constexpr std::int64_t minute_ms = 60'000;
  if (!may_join || ranges.back().since_ms / minute_ms != next.since_ms / minute_ms)
    return ranges.push_back(next);
  ranges.back().last = next.last;
  ranges.back().since_ms = std::max(ranges.back().since_ms, next.since_ms);
}

bool lies_between_ranges(const ReadPosition& position, std::int64_t after, std::int64_t before) {
  const auto& ranges = position.missing;
  const auto next = std::ranges::lower_bound(ranges, before, {}, &Missing::first);
  return next != ranges.begin() && next != ranges.end() && next->first == before &&
         std::prev(next)->last == after;
}

}  // namespace

Result<ReadPosition> decode_mark(const ReadMark& mark) {
  ReadPosition position;
  std::string_view text = mark.text();
  if (text.empty()) return position;
  const auto seq = take_number(text);
  if (!seq) return no_mark();
  position.seq = *seq;
  if (text.empty()) return position;
  char separator = ';';
  while (!text.empty()) {
    if (!take_character(text, separator)) return no_mark();
    const auto missing = take_missing(text);
    const bool in_order =
        missing && (position.missing.empty() || position.missing.back().last < missing->first);
    if (!in_order || missing->last > position.seq) return no_mark();
    position.missing.push_back(*missing);
    separator = ',';
  }
  return position;
}

ReadMark encode_mark(const ReadPosition& position) {
  auto text = std::to_string(position.seq);
  char separator = ';';
  for (const auto& missing : position.missing) {
    text += separator;
    fmt::format_to(std::back_inserter(text), "{}", missing.first);
    if (missing.last > missing.first) fmt::format_to(std::back_inserter(text), "-{}", missing.last);
    fmt::format_to(std::back_inserter(text), "@{}", missing.since_ms);
    separator = ',';
  }
  return ReadMark(std::move(text));
}

ReadMark short_form(const ReadMark& mark) {
  constexpr std::size_t longest_copied_mark = 100;
  if (mark.text().size() <= longest_copied_mark) return mark;
  const auto position = decode_mark(mark);
  if (!position || position->missing.empty()) return mark;
  // As a time, 40 bits lie before the year 2005.
  const auto hash = md5({mark.text()});
  std::int64_t digest = 0;
  for (std::size_t i = 0; i < 5; ++i)
    digest = digest * 256 + hash[i];
  const auto first = position->missing.front().first;
  return encode_mark({first, {{first, first, digest}}});
}

ReadPosition earlier(const ReadPosition& a, const ReadPosition& b) {
  ReadPosition both;
  both.seq = std::min(a.seq, b.seq);
  std::vector<Missing> all;
  for (const auto* position : {&a, &b}) {
    for (auto range : position->missing) {
      range.last = std::min(range.last, both.seq);
      if (range.first <= range.last) all.push_back(range);
    }
  }
  both.missing = without_overlap(std::move(all));
  return both;
}

Result<ReadPosition> decode_earliest(std::span<const ReadMark> marks) {
  std::optional<ReadPosition> earliest;
  for (const auto& mark : marks) {
    auto position = decode_mark(mark);
    if (!position) return position.error();
    earliest = earliest ? earlier(*earliest, *position) : std::move(position).value();
  }
  return std::move(earliest).value_or(ReadPosition());
}

void go_on_to(ReadPosition& position, std::int64_t seq, std::int64_t now_ms, std::int64_t step) {
  const Missing gap{position.seq + 1, seq - 1, now_ms};
  if (can_hold_a_row(gap, step)) position.missing.push_back(gap);
  position.seq = std::max(position.seq, seq);
}

void take_found(ReadPosition& position, std::int64_t seq, std::int64_t step) {
  auto& missing = position.missing;
  const auto range = std::find_if(missing.begin(), missing.end(), [&](const Missing& each) {
    return each.first <= seq && seq <= each.last;
  });
  if (range == missing.end()) return;
  const Missing before{range->first, seq - 1, range->since_ms};
  const Missing after{seq + 1, range->last, range->since_ms};
  auto next = missing.erase(range);
  if (can_hold_a_row(after, step)) next = missing.insert(next, after);
  if (can_hold_a_row(before, step)) missing.insert(next, before);
}

void pass_over(ReadPosition& position, std::int64_t seq, std::int64_t now_ms) {
  auto& ranges = position.missing;
  append_range(ranges, {position.seq + 1, seq, now_ms},
               !ranges.empty() && ranges.back().last == position.seq);
  position.seq = seq;
}

void join_across_settled(ReadPosition& position, const ReadPosition& settled) {
  auto& ranges = position.missing;
  for (const auto& range : std::exchange(ranges, {})) {
    append_range(ranges, range,
                 !ranges.empty() && lies_between_ranges(settled, ranges.back().last, range.first));
  }
}

milliseconds patience_for(const ReadPosition& position) {
  return position.missing.size() > crowded ? crowded_gap_grace : gap_grace;
}

void forget_beyond_bound(ReadPosition& position) {
  auto& missing = position.missing;
  if (missing.size() <= most_ranges) return;
  missing.erase(missing.begin(), missing.end() - static_cast<std::ptrdiff_t>(most_ranges));
}

}  // namespace postrider::store::mariadb
