#include "store/postgres/outbox/postgres_range_check.hpp"

#include <fmt/format.h>

#include <limits>
#include <utility>

#include "store/common/finders/sweep.hpp"

namespace postrider::store::postgres {
namespace {

constexpr std::int64_t newest_range = std::numeric_limits<std::int64_t>::max();
constexpr std::int64_t ranges_in_tail = 8;
constexpr std::int64_t ranges_in_slice = 500;
constexpr std::int64_t ranges_in_shallow_diagnosis = 10'000;

struct RangeSlice {
  std::vector<std::int64_t> stale;  ///< the last number of each
  std::int64_t next_top = 0;        ///< zero if there is no older range
};

Result<RangeSlice> examine_ranges(PostgresConnection& connection, std::int64_t top,
                                  std::int64_t limit, Deadline deadline) {
  Call call{"ranges_check"};
  call.parameters.integer(top).integer(limit);
  const auto results = connection.read({&call, 1}, deadline);
  if (!results) return results.error();
  const auto& rows = results->front();
  RangeSlice slice;
  for (int row = 0; row < rows.size(); ++row) {
    if (rows.boolean(row, 1)) slice.stale.push_back(rows.integer(row, 0));
  }
  if (rows.size() == limit) slice.next_top = rows.integer(rows.size() - 1, 0) - 1;
  return slice;
}

Result<void> repair_ranges(PostgresConnection& connection, const std::vector<std::int64_t>& stale,
                           Deadline deadline) {
  std::vector<Call> calls{{"ranges_lock"}, {"ranges_repair"}};
  calls.back().parameters.integers(stale);
  const auto done = connection.write(calls, deadline);
  if (!done) return done.error();
  return {};
}

/// Also true when the clock was set back.
bool is_check_due(milliseconds interval, const std::optional<Timestamp>& last, Timestamp now) {
  return !last || now < *last || now - *last >= interval;
}

}  // namespace

Result<bool> RangeCheck::run(PostgresConnection& connection, Timestamp now, Deadline deadline) {
  if (connection.session() == session_ && !is_check_due(Sweep::interval, checked_at_, now))
    return false;
  const auto tail = examine_ranges(connection, newest_range, ranges_in_tail, deadline);
  if (!tail) return tail.error();
  const bool pass_is_due = history_top_ == 0 && tail->next_top != 0 &&
                           is_check_due(Sweep::history_interval, history_begun_at_, now);
  if (!tail->stale.empty() || pass_is_due) {
    history_begun_at_ = now;
    history_top_ = newest_range;
  }
  // Ranges that went stale together are all repaired before the next claim, to keep the order.
  bool repaired = false;
  while (history_top_ != 0) {
    const auto slice = examine_ranges(connection, history_top_, ranges_in_slice, deadline);
    if (!slice) return slice.error();
    if (!slice->stale.empty()) {
      if (auto done = repair_ranges(connection, slice->stale, deadline); !done) return done.error();
      repaired = true;
    }
    history_top_ = slice->next_top;
    if (slice->stale.empty()) break;
  }
  session_ = connection.session();
  checked_at_ = now;
  return repaired;
}

Result<void> diagnose_ranges(PostgresConnection& connection, bool deep, Deadline deadline,
                             std::vector<Finding>& findings) {
  std::size_t stale = 0;
  for (std::int64_t top = newest_range; top != 0;) {
    const auto slice = examine_ranges(connection, top, ranges_in_shallow_diagnosis, deadline);
    if (!slice) return slice.error();
    stale += slice->stale.size();
    top = deep ? slice->next_top : 0;
  }
  if (stale == 0) return {};
  findings.push_back(
      {"ranges_stale", FindingSeverity::warning, "outbox_routed_ranges",
       fmt::format("{} ranges cover events that are missing or were written later.", stale),
       "A partial restore left them behind. Events with these numbers count as sent.",
       "Start `postrider relay`, which repairs the ranges and sends those events."});
  return {};
}

}  // namespace postrider::store::postgres
