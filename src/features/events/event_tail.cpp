#include "features/events/event_tail.hpp"

#include <algorithm>

namespace postrider::inspect {
namespace {

constexpr std::int64_t numbers_per_poll = 5000;
// A rollback leaves a gap for ever, and each gap costs a query per poll.
constexpr std::ptrdiff_t max_gaps = 100;
constexpr std::chrono::minutes gap_lifetime{10};
// Open transactions are looked for among this many of the latest numbers.
constexpr std::int64_t initial_numbers = 1000;
constexpr milliseconds history_timeout{2000};

}  // namespace

Result<std::vector<FoundEvent>> EventTail::start() {
  const auto bounds = POSTRIDER_TRY(tables_.select<std::int64_t, std::int64_t>("events_bounds"));
  const auto [oldest, newest] = bounds.at(0);
  gaps_ = {Gap{std::max<std::int64_t>(newest - initial_numbers, 0), INT64_MAX, {}}};
  POSTRIDER_TRY(advance(false));

  auto history = query_;
  history.up_to = std::min(history.up_to, gaps_.back().low);
  if (!history.timeout) history.timeout = history_timeout;
  auto found = POSTRIDER_TRY(search_events(tables_, history));
  // An event that has just filled a gap is left to the next poll.
  std::erase_if(found.events, [&](const FoundEvent& event) {
    const auto seq = event.summary.seq.value();
    return std::ranges::any_of(gaps_,
                               [&](const Gap& gap) { return seq > gap.low && seq <= gap.high; });
  });
  std::ranges::reverse(found.events);
  return std::move(found.events);
}

Result<std::vector<FoundEvent>> EventTail::poll() {
  return advance(true);
}

Result<std::vector<FoundEvent>> EventTail::advance(bool with_matches) {
  const auto now = system_clock().steady();
  gaps_.back().since = now;
  std::vector<FoundEvent> matches;
  std::vector<Gap> left;
  bool behind = false;
  for (const auto& gap : gaps_) {
    const auto numbers = POSTRIDER_TRY(tables_.values<std::int64_t>(
        "events_numbers", {{":low", gap.low}, {":high", gap.high}, {":limit", numbers_per_poll}}));
    if (with_matches) POSTRIDER_TRY(add_matches(numbers, matches));
    behind |= std::ssize(numbers) == numbers_per_poll;
    if (numbers.empty() && now - gap.since > gap_lifetime) continue;
    auto low = gap.low;
    for (const auto seq : numbers) {
      if (seq > low + 1) left.push_back({low, seq - 1, gap.since});
      low = seq;
    }
    if (low < gap.high || gap.high == INT64_MAX) left.push_back({low, gap.high, gap.since});
  }
  if (std::ssize(left) > max_gaps) left.erase(left.begin(), left.end() - max_gaps);
  gaps_ = std::move(left);
  behind_ = behind;
  return matches;
}

// The search has a later snapshot. What it sees beside `numbers` is in a gap, for the next poll.
Result<void> EventTail::add_matches(const std::vector<std::int64_t>& numbers,
                                    std::vector<FoundEvent>& matches) {
  if (numbers.empty()) return {};
  auto range = query_;
  range.above = std::max(range.above, numbers.front() - 1);
  range.up_to = std::min(range.up_to, numbers.back());
  range.limit = SIZE_MAX;
  range.timeout.reset();
  const auto found = POSTRIDER_TRY(search_events(tables_, range));
  for (auto event = found.events.rbegin(); event != found.events.rend(); ++event) {
    if (std::ranges::binary_search(numbers, event->summary.seq.value())) matches.push_back(*event);
  }
  return {};
}

}  // namespace postrider::inspect
