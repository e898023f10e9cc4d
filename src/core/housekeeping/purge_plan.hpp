#pragma once
/// \file
/// When the next slice of what is older than its retention is deleted.
///
/// A *sweep* goes over events, keys, receipts and workers, which take turns with one slice each.
/// The pause after a slice is a quarter of its duration, so that a long sweep takes a share of the
/// database and never all of it. When no kind has more, the next sweep follows after an interval. A
/// sweep that lasts longer than that returns to the kinds that it has finished.
///
/// Old events may have to stay, such as those of jobs that still wait. After a sweep has passed
/// over many, the next ones begin behind them. The more they were, the later a sweep returns to the
/// start.
///
/// A failure is told once in a row, and costs the kind its turn in this sweep.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/notice.hpp>
#include <postrider/result.hpp>
#include <postrider/retention.hpp>

namespace postrider::core {

class PurgePlan {
 public:
  /// 500 events without large payloads are a few milliseconds of a database's time.
  static constexpr std::size_t slice_rows = 500;
  /// Slices grow while they are full and this quick, which saves a distant database's round trips.
  static constexpr milliseconds quick_slice{30};
  static constexpr std::size_t largest_slice_rows = 4000;
  static constexpr milliseconds shortest_pause{2};
  static constexpr milliseconds slice_pause{100};  ///< at most
  static constexpr milliseconds sweep_interval{60'000};
  /// A sweep that goes on for long tells of itself each time that so many rows are gone.
  static constexpr std::int64_t most_untold = 100'000;
  /// For so many events that a sweep has passed over, the next return to the start is one interval
  /// later. It is never further away than `longest_skip`, or than the retention itself.
  static constexpr std::int64_t rereads_per_interval = 1000;
  static constexpr milliseconds longest_skip{3'600'000};

  explicit PurgePlan(const Retention& retention);

  /// When the next slice may be asked for; none while one is, and when all is kept for ever.
  [[nodiscard]] std::optional<Instant> due_at() const;

  /// The next slice. Requires: `due_at` is not empty.
  [[nodiscard]] PurgeRequest ask(Instant now);

  /// The answer to what was asked for last: what to tell of it, if anything.
  [[nodiscard]] std::optional<Notice> on_slice(const PurgeSlice& slice, Instant now);
  [[nodiscard]] std::optional<Notice> on_failure(const Error& error, Instant now);

 private:
  struct Kind {
    Kept kept = Kept::events;
    milliseconds age{0};
    bool failing = false;  // since its last answer
    Seq after = {};
    std::int64_t untold = 0;
    std::optional<Instant> finished_at = {};  // in this sweep
    std::size_t rows = slice_rows;
  };

  [[nodiscard]] std::optional<Notice> told();
  void begin_events(Kind& events, Instant now);
  void finish_kind(Instant now);
  void next_kind(Instant now);

  std::vector<Kind> kinds_;  // those that are not kept for ever
  std::size_t current_ = 0;
  Instant due_at_{};
  std::optional<Instant> asked_at_;

  bool sweeps_events_ = false;
  Seq position_;             // where the last slice with an old event began
  std::int64_t passed_ = 0;  // the events that have stayed before it
  std::int64_t stayed_at_position_ = 0;
  Instant left_start_at_{};
};

}  // namespace postrider::core
