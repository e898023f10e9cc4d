#pragma once
/// \file
/// Gathers the fetches of a worker that keeps up with heavy traffic.
///
/// Such a worker would fetch after nearly every commit, and a fetch costs the database as much as
/// several more jobs in it would. Light traffic, a backlog and jobs with serial keys never wait.
///
/// Traffic may depend on the jobs themselves, as when each one enqueues the next. Gathering would
/// then slow it down. So it ends as soon as the traffic has halved, and stays off for a while if
/// that happens right after it began. A later drop has another cause, such as a stalled writer.

#include <cstddef>
#include <optional>

#include <postrider/clock.hpp>
#include <postrider/job_store_values.hpp>

namespace postrider::core {

class FetchPace {
 public:
  static constexpr milliseconds gathering{25};
  /// Traffic is heavy if so many fetches within `window` have each taken all that was due.
  static constexpr std::size_t heavy_fetches = 12;
  static constexpr milliseconds window{100};
  static constexpr milliseconds pause_after_drop{2000};

  void on_fetched(const TaskBatch& batch, Instant asked_at);
  [[nodiscard]] Instant ready_at() const { return ready_at_; }

 private:
  void begin_window(Instant now);
  [[nodiscard]] double jobs_per_window(Instant now) const;

  std::optional<double> heavy_rate_;  ///< while it gathers: the jobs of a window before that
  bool is_on_trial_ = false;          ///< in the first window in which it gathers
  Instant counts_since_{};
  std::size_t fetches_ = 0;
  std::size_t jobs_ = 0;
  Instant ready_at_ = Instant::min();
  Instant pauses_until_ = Instant::min();
};

}  // namespace postrider::core
