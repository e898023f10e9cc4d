#pragma once
/// \file
/// Turns the verdicts on a replay's events into its progress. It has no clock, thread or I/O.
///
/// Events end in any order, but the stored position only passes those that have all ended.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "core/failure/ordered_sender.hpp"
#include "runtime/replay/replay.hpp"

namespace postrider::replay {

class ReplayCursor {
 public:
  using Number = core::OrderedSender::Number;

  explicit ReplayCursor(const Replay& replay);

  /// Adds the event that the sender gets next. Returns its last failure in an earlier run, if the
  /// stored progress describes one.
  core::Verdict add(const Event& event);
  /// All selected events up to `seq` have been added.
  void mark_read(std::int64_t seq);
  void record(const core::OrderedSender::Decision& decision);

  /// Counts only the events up to `done_seq`, because a restart continues there.
  [[nodiscard]] Progress progress() const;
  [[nodiscard]] std::int64_t read_seq() const { return read_seq_; }
  /// The number of events that were added and that the position has not passed.
  [[nodiscard]] std::size_t ahead() const { return entries_.size(); }
  /// The first event that has failed and may not be skipped.
  [[nodiscard]] std::optional<Number> failed_at() const { return failed_at_; }
  /// Tells whether the position has reached that event.
  [[nodiscard]] bool has_failed() const { return failed_at_ == first_; }

 private:
  enum class Step : std::uint8_t { open, sent, skipped };
  struct Entry {
    std::int64_t seq = 0;
    Step step = Step::open;
    std::string problem = {};
  };

  const bool skip_failed_;
  const std::string stored_detail_;
  Progress progress_;  // Its detail names the last event that was skipped.
  std::deque<Entry> entries_;
  Number first_ = 0;  // The number of the first entry.
  std::int64_t read_seq_;
  std::optional<Number> failed_at_;
};

}  // namespace postrider::replay
