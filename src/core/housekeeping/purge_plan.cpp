#include "core/housekeeping/purge_plan.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace postrider::core {
namespace {

std::size_t next_slice_rows(std::size_t rows, const PurgeSlice& slice, Instant::duration took) {
  if (took > 2 * PurgePlan::quick_slice) return std::max(rows / 2, PurgePlan::slice_rows);
  const bool grows = took < PurgePlan::quick_slice && std::cmp_greater_equal(slice.rows, rows);
  return grows ? std::min(2 * rows, PurgePlan::largest_slice_rows) : rows;
}

}  // namespace

PurgePlan::PurgePlan(const Retention& retention) {
  for (const auto kept : all_kept) {
    const auto age = retention.of(kept);
    if (age > milliseconds::zero()) kinds_.push_back({kept, age, false});
  }
}

std::optional<Instant> PurgePlan::due_at() const {
  if (asked_at_ || kinds_.empty()) return std::nullopt;
  return due_at_;
}

PurgeRequest PurgePlan::ask(Instant now) {
  POSTRIDER_ASSERT(!asked_at_ && !kinds_.empty());
  asked_at_ = now;
  auto& kind = kinds_[current_];
  if (kind.kept == Kept::events && !std::exchange(sweeps_events_, true)) begin_events(kind, now);
  PurgeRequest request;
  request.kept = kind.kept;
  request.older_than = kind.age;
  request.after = kind.after;
  request.rows = kind.rows;
  return request;
}

void PurgePlan::begin_events(Kind& events, Instant now) {
  const auto skip =
      std::min({passed_ / rereads_per_interval * sweep_interval, longest_skip, events.age});
  if (now >= left_start_at_ + skip) {
    position_ = {};
    passed_ = 0;
    left_start_at_ = now;
  }
  events.after = position_;
}

std::optional<Notice> PurgePlan::on_slice(const PurgeSlice& slice, Instant now) {
  POSTRIDER_ASSERT(asked_at_);
  auto& kind = kinds_[current_];
  kind.failing = false;
  kind.untold += slice.rows;
  auto notice = !slice.more || kind.untold >= most_untold ? told() : std::nullopt;
  if (slice.more) {
    if (kind.kept == Kept::events) {
      if (std::exchange(position_, kind.after) < kind.after) passed_ += stayed_at_position_;
      // A slice ends early if its events have many deliveries.
      const auto reach = slice.last.value() - kind.after.value();
      stayed_at_position_ = std::min(static_cast<std::int64_t>(kind.rows), reach) - slice.rows;
    }
    kind.after = slice.last;
    kind.rows = next_slice_rows(kind.rows, slice, now - *asked_at_);
    for (auto& other : kinds_) {
      if (other.finished_at && now >= *other.finished_at + sweep_interval)
        other.finished_at.reset();
    }
  } else {
    finish_kind(now);
  }
  next_kind(now);
  return notice;
}

std::optional<Notice> PurgePlan::on_failure(const Error& error, Instant now) {
  POSTRIDER_ASSERT(asked_at_);
  const bool first = !std::exchange(kinds_[current_].failing, true);
  Notice notice;
  notice.kind = NoticeKind::purge_failed;
  notice.code = to_string(error.code);
  notice.detail = std::string(to_string(kinds_[current_].kept)) + ": " + error.message;
  notice.wait = sweep_interval;
  if (const auto deleted = told()) notice.rows = deleted->rows;
  finish_kind(now);
  next_kind(now);
  return first || notice.rows ? std::optional(std::move(notice)) : std::nullopt;
}

std::optional<Notice> PurgePlan::told() {
  if (kinds_[current_].untold == 0) return std::nullopt;
  Notice notice;
  notice.kind = NoticeKind::rows_purged;
  notice.code = to_string(kinds_[current_].kept);
  notice.rows = std::exchange(kinds_[current_].untold, 0);
  return notice;
}

void PurgePlan::finish_kind(Instant now) {
  if (kinds_[current_].kept == Kept::events) sweeps_events_ = false;
  kinds_[current_].after = {};
  kinds_[current_].rows = slice_rows;
  kinds_[current_].finished_at = now;
}

void PurgePlan::next_kind(Instant now) {
  const auto took = now - std::exchange(asked_at_, std::nullopt).value_or(now);
  due_at_ = now + std::clamp<Instant::duration>(took / 4, shortest_pause, slice_pause);
  for (std::size_t tried = 0; tried < kinds_.size(); ++tried) {
    current_ = (current_ + 1) % kinds_.size();
    if (!kinds_[current_].finished_at) return;
  }
  for (auto& kind : kinds_)
    kind.finished_at.reset();
  current_ = 0;
  due_at_ = now + sweep_interval;
}

}  // namespace postrider::core
