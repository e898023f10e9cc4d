#pragma once
/// \file
/// A message on its way to a destination, and what became of it.

#include <cstdint>
#include <memory>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/event.hpp>
#include <postrider/ids.hpp>
#include <postrider/outcome.hpp>

namespace postrider {

/// Number of an attempt within one relay process; never reused.
using AttemptId = Named<std::uint64_t, struct AttemptIdTag>;

/// One message to be sent.
struct Message {
  AttemptId attempt;
  std::shared_ptr<const Event> event;
  DispatchId dispatch_id;
  milliseconds timeout{0};  ///< unanswered for so long it is `unknown`
  /// Of the delivery: the same over all retries, one more each time an operator replays it.
  int generation = 1;
  /// Later events of the same aggregate, in order, for a publisher that `takes_runs`. With them the
  /// message is a *run*, which has one outcome.
  std::vector<std::shared_ptr<const Event>> followers = {};
};

/// What became of one message.
struct MessageOutcome {
  AttemptId attempt;
  Outcome outcome;
};

}  // namespace postrider
