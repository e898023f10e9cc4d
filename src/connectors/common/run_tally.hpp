#pragma once
/// \file
/// Lets a publisher treat a run as single messages, and turns their outcomes into that of the run.
///
/// Thread safety: one thread at a time.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include <postrider/message.hpp>

namespace postrider::publisher {

class RunTally {
 public:
  /// Has to give the message exactly one outcome, now or later. Returns false if it did not leave.
  using Send = std::function<bool(const Message&)>;

  /// Sends the first message of `run` and then its followers, until one does not leave.
  void send(const Message& run, const Send& send_one);

  /// Replaces the outcomes of a run's messages by a single one, once all of them are known. So
  /// nothing of a run is still in flight when the relay sends a part of it again.
  [[nodiscard]] std::vector<MessageOutcome> fold(std::vector<MessageOutcome> outcomes);

 private:
  struct Run {
    AttemptId attempt;
    std::size_t size = 0;
    std::size_t answered = 0;
    std::size_t first_failure = SIZE_MAX;
    Outcome first;
  };

  // The messages of a run get attempt numbers that no relay reaches.
  std::uint64_t next_attempt_ = std::uint64_t{1} << 63U;
  std::map<std::uint64_t, Run> runs_;  // by the number of their first message
};

}  // namespace postrider::publisher
