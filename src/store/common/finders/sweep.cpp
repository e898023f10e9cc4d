#include "store/common/finders/sweep.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace postrider::store {
namespace {

/// After this many slices with finds, reading starts again from the first row of the table.
constexpr int max_slices_followed = 20;
constexpr std::int64_t shallow_diagnosis_rows = 100'000;

/// Also true when the clock was set back.
bool has_elapsed(milliseconds wait, const std::optional<Timestamp>& since, Timestamp now) {
  return !since || now < *since || now - *since >= wait;
}

/// The highest number that an event behind the position was recently given.
std::int64_t top_of(const Numbering& numbering) {
  return std::min({numbering.position, numbering.drawn, numbering.highest});
}

/// Goes on below a slice with finds until a slice has none. Events that were passed over together
/// are then read again from the oldest one, and so stay in order.
Result<PositionCorrection> follow_finds(SweptTable& table, SweptRows rows) {
  std::int64_t found = 0;
  for (int slices = 0; slices < max_slices_followed; ++slices) {
    found += rows.found;
    const auto before_finds = rows.lowest_found - 1;
    const auto below = table.examine({0, before_finds, Sweep::slice_rows});
    if (!below) return below.error();
    if (below->found == 0) return PositionCorrection{table.mark_at(before_finds), found};
    rows = *below;
  }
  return PositionCorrection{ReadMark(), found + rows.found};
}

}  // namespace

SweepSlice Sweep::tail_of(std::int64_t top) {
  return {std::max<std::int64_t>(top - tail_numbers, 0), top, tail_numbers};
}

bool Sweep::expects_tail(const ClaimRequest& request) const {
  const auto now = request.now ? *request.now : system_clock().wall();
  return idle_ && !request.settled.empty() && !request.partitions.empty() &&
         has_elapsed(idle_interval, tail_checked_at_, now);
}

Result<std::optional<PositionCorrection>> Sweep::check(SweptTable& table,
                                                       const std::vector<Partition>& partitions,
                                                       bool read_events, Timestamp now) {
  const std::optional<PositionCorrection> none;
  if (table.session() != session_ || partitions != partitions_) {
    session_ = table.session();
    partitions_ = partitions;
    history_checked_at_.reset();
    history_begun_at_.reset();
  }
  const bool woke_up = std::exchange(idle_, !read_events) && read_events;
  const bool due = has_elapsed(read_events ? busy_interval : interval, history_checked_at_, now);
  if (!due && !table.has_tail() &&
      !has_elapsed(woke_up ? idle_interval : interval, tail_checked_at_, now))
    return none;
  if (due) history_checked_at_ = now;
  tail_checked_at_ = now;

  const auto numbering = table.numbering();
  if (!numbering) return numbering.error();
  if (numbering->position == 0) return none;
  const auto top = top_of(*numbering);
  const bool counter_is_behind = numbering->drawn < numbering->position;
  auto rows = table.examine(counter_is_behind ? SweepSlice{0, top, tail_numbers} : tail_of(top));
  if (rows && rows->found == 0 && due) rows = examine_history(table, top, now);
  if (!rows) return rows.error();

  PositionCorrection correction;
  if (rows->found > 0) {
    auto followed = follow_finds(table, *rows);
    if (!followed) return followed.error();
    correction = std::move(followed).value();
  }
  const bool unreachable = counter_is_behind && numbering->highest < numbering->position;
  if (unreachable) correction.from = ReadMark();
  return unreachable || rows->found > 0 ? std::optional(correction) : none;
}

Result<SweptRows> Sweep::examine_history(SweptTable& table, std::int64_t top, Timestamp now) {
  if (history_top_ == 0) {
    if (!has_elapsed(history_interval, history_begun_at_, now)) return SweptRows{};
    history_begun_at_ = now;
    history_top_ = top;
  }
  auto rows = table.examine({0, std::min(std::exchange(history_top_, 0), top), slice_rows});
  if (rows && rows->examined == slice_rows) history_top_ = rows->lowest_examined - 1;
  return rows;
}

Result<std::int64_t> count_passed_over(SweptTable& table, bool deep) {
  const auto numbering = table.numbering();
  if (!numbering) return numbering.error();
  const auto rows =
      deep ? table.examine({0, numbering->position, std::numeric_limits<std::int64_t>::max()})
           : table.examine({0, top_of(*numbering), shallow_diagnosis_rows});
  if (!rows) return rows.error();
  return rows->found;
}

Finding passed_over_finding(std::int64_t events) {
  return {"events_passed_over",
          FindingSeverity::warning,
          "outbox_events",
          fmt::format("{} unrouted events are behind the stored read position.", events),
          "A restore, a sequence reset or an import put them there. They are delivered late, and "
          "possibly after newer events of their aggregates.",
          "Keep `postrider relay --loop`, or the worker that has your subscribers, running. Its "
          "sweep finds and sends them."};
}

}  // namespace postrider::store
