#pragma once
/// \file
/// Lets a worker with few slots and a backlog of quick jobs fetch and record several at once.
///
/// It would otherwise make two calls for nearly every slot that becomes free. So both wait while
/// the jobs of the last fetch keep ending at shorter intervals than those two calls would take.
/// The first interval begins with the fetch, or for very quick jobs when they are expected to end.
///
/// Invariant: nothing waits without a backlog, once the jobs of the last fetch have ended, or later
/// than `longest` after that fetch.

#include <algorithm>
#include <cstddef>

#include <postrider/clock.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

class SlotGathering {
 public:
  /// A fetch for this many jobs is cheap enough, so a large worker hardly ever waits.
  static constexpr std::size_t enough_slots = 10;
  static constexpr milliseconds longest_interval{10};
  static constexpr milliseconds longest{50};

  void on_fetched(const TaskBatch& batch, Instant asked_at, Instant now) {
    awaited_ = batch.more ? batch.tasks.size() : 0;
    interval_ = std::min<Instant::duration>(2 * (now - asked_at), longest_interval);
    fetched_at_ = now;
    if (last_job_ < longest) waits_from_ = last_job_ <= 2 * interval_ ? now + last_job_ : now;
  }

  void on_ended(Instant started_at, Instant now) {
    if (started_at >= fetched_at_ && awaited_ > 0) --awaited_;
    last_job_ = now - started_at;
    waits_from_ = std::max(waits_from_, now);
  }

  /// `idle_slots` includes those whose result is not recorded yet.
  [[nodiscard]] Instant ready_at(std::size_t idle_slots) const {
    if (awaited_ == 0 || idle_slots >= enough_slots) return Instant::min();
    return std::min(waits_from_ + interval_, fetched_at_ + longest);
  }

 private:
  std::size_t awaited_ = 0;
  Instant::duration interval_{};
  Instant::duration last_job_ = longest;
  Instant fetched_at_{};
  Instant waits_from_ = Instant::min();
};

}  // namespace postrider::core
