#include "store/common/finders/keyless_search.hpp"

#include <algorithm>

#include "base/try.hpp"

namespace postrider::store {
namespace {

constexpr std::size_t min_slice = 32;
constexpr std::size_t slice_growth = 8;
constexpr std::size_t max_slice = 1U << 16U;
/// Young jobs are read again by each search.
constexpr std::size_t max_young_slice = 1024;
constexpr std::size_t searches_per_skipped_slice = 3;

}  // namespace

Result<WaitingJobs> KeylessSearch::next(LaneReads& reads, std::size_t wanted, Timestamp now) {
  if (owed_searches_ == 0 && skipped_.is_stale(now)) {
    if (const auto due_at = skipped_.begin_reading(now)) {
      if (JobPlace{*due_at} < from_) slice_ = 0;
      from_ = std::min(from_, JobPlace{*due_at});
    } else {
      *this = {};
      skipped_.read_at = now;
    }
  }
  const auto slice = std::max(slice_, min_slice + 2 * wanted);
  auto found = POSTRIDER_TRY(reads.keyless(from_, slice, wanted));
  std::optional<JobPlace> end;
  if (!found.empty()) skipped_.on_found(found.front().place.available_at, now);
  if (found.empty()) end = POSTRIDER_TRY(reads.place_after(from_, slice));

  // Open transactions may still add jobs behind this place.
  const JobPlace settled{now - SerialBacklog::min_age};
  const auto reached = found.empty() ? end.value_or(JobPlace{now}) : found.front().place;
  if (end && reached < settled) {
    from_ = reached;
    slice_ = std::min(slice * slice_growth, max_slice);
    if (counted_ < reached) skipped_.jobs += static_cast<std::int64_t>(slice);
    counted_ = std::max(counted_, reached);
    owed_searches_ += searches_per_skipped_slice;
    return found;
  }
  from_ = std::min(reached, settled);
  // A job among the young ones must stay within reach.
  slice_ = settled < reached ? max_young_slice : 0;
  if (owed_searches_ > 0) --owed_searches_;
  return found;
}

}  // namespace postrider::store
