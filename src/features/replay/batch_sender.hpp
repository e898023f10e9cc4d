#pragma once
/// \file
/// Decides which event of a replay's batch is sent when. It has no clock, thread or I/O.
///
/// An event is sent only after the previous event with its ordering key was confirmed or skipped.
/// Retries follow the route's policy, and an outage of the destination uses no attempts.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <postrider/message.hpp>
#include <postrider/publisher.hpp>
#include <postrider/route.hpp>

#include "features/replay/replay.hpp"

namespace postrider::replay {

class BatchSender {
 public:
  /// Ownership: borrows `route`.
  BatchSender(const Route& route, const PublisherTraits& traits, const Replay& replay);

  /// Starts a batch that covers all selected events up to the seq `end`.
  /// Requires: the previous batch is finished and has not failed.
  void load(std::vector<std::shared_ptr<const Event>> events, std::int64_t end);

  /// Returns the messages to submit now. Each must get one call of `record`.
  [[nodiscard]] std::vector<Message> take(Instant now);
  void record(const MessageOutcome& answer, Instant now);

  [[nodiscard]] std::size_t in_flight() const { return in_flight_.size(); }
  /// Whether the whole batch is handled, or everything before the event at which it has failed.
  [[nodiscard]] bool finished() const { return in_flight_.empty() && done_ >= limit_; }
  [[nodiscard]] bool has_failed() const { return limit_ < items_.size(); }
  /// Counts only the events up to `done_seq`, because a restart continues there.
  [[nodiscard]] const Progress& progress() const { return progress_; }

 private:
  enum class Step { waiting, in_flight, sent, skipped };
  struct Item {
    std::shared_ptr<const Event> event;
    std::optional<std::size_t> predecessor;
    Step step = Step::waiting;
    Instant due = {};
    int attempts = 0;
    bool maybe_duplicate = false;

    [[nodiscard]] bool is_done() const { return step == Step::sent || step == Step::skipped; }
  };

  [[nodiscard]] bool is_outage(const Outcome& outcome) const;
  void back_off(const Outcome& outcome, Instant now);
  void give_up(std::size_t index, const std::string& cause);
  void advance();

  const Route& route_;
  const std::size_t window_;
  const bool one_address_;
  const bool skip_failed_;
  const int generation_;
  Progress progress_;
  std::string last_skipped_;

  std::vector<Item> items_;
  std::int64_t end_ = 0;
  std::size_t done_ = 0;   // All items before this one are done.
  std::size_t limit_ = 0;  // Items from this one on are not sent, because it has failed.
  std::map<AttemptId, std::size_t> in_flight_;
  std::uint64_t last_attempt_ = 0;

  milliseconds outage_delay_{0};  // While it is not zero, one message at a time is sent.
  Instant resume_at_;
  bool sent_alone_ = false;
  bool isolating_ = false;  // One of the batch's messages has broken the connection.
};

}  // namespace postrider::replay
