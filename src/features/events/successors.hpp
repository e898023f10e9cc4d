#pragma once
/// \file
/// Counts what has run behind dead letters, so that a retry can say what it will be out of order
/// with.
///
/// The successors of a job are the jobs of later events that have its queue and serial key, and
/// have started. Those of another delivery are the later events of its ordering key that its route
/// has sent.

#include <cstddef>
#include <span>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "cli/session.hpp"

namespace postrider::cli {

struct RetriedLetter {
  Seq event_seq;
  DeliveryId id;
};

struct Successors {
  std::size_t count = 0;         ///< Each counts once, and none is among the retried dead letters.
  std::size_t dead_letters = 0;  ///< that have a successor
  bool is_complete = true;       ///< Otherwise both numbers are lower bounds.

  /// Returns a line for the operator, or nothing if the retry keeps the order.
  [[nodiscard]] std::string warning() const;
  /// Adds the field `successors`, unless the retry keeps the order.
  void add_to(nlohmann::ordered_json& json) const;
};

/// Never fails, because a retry must not depend on it. An error makes the count incomplete.
///
/// Requires: `letters` is sorted by `event_seq`.
/// Cost: no index leads to finished work, so it reads on from the oldest letter that has a key, for
///   200,000 rows or 3 seconds at most. Without such a letter, it reads only dead letters.
[[nodiscard]] Successors count_successors(std::span<const RetriedLetter> letters,
                                          const Session& session);

}  // namespace postrider::cli
