#pragma once
/// \file
/// Follows new events. A transaction may commit after one with a higher `seq`, so the tail
/// remembers the numbers that were missing and polls for them too.

#include <cstdint>
#include <utility>
#include <vector>

#include "features/events/event_search.hpp"

namespace postrider::inspect {

/// Ownership: borrows `tables`. Thread safety: one thread at a time.
class EventTail {
 public:
  EventTail(Tables& tables, EventQuery query) : tables_(tables), query_(std::move(query)) {}

  /// Returns the latest matches that exist already, oldest first. Call it once, before `poll`.
  Result<std::vector<FoundEvent>> start();
  /// Returns the matches that have appeared since. After an error, the next call loses nothing.
  Result<std::vector<FoundEvent>> poll();
  /// Whether the last poll left new events unread.
  [[nodiscard]] bool is_behind() const { return behind_; }

 private:
  /// The numbers above `low` and up to `high` have not been seen yet.
  struct Gap {
    std::int64_t low = 0;
    std::int64_t high = 0;
    Instant since = {};
  };

  Result<void> add_matches(const std::vector<std::int64_t>& numbers,
                           std::vector<FoundEvent>& matches);
  Result<std::vector<FoundEvent>> advance(bool with_matches);

  Tables& tables_;
  EventQuery query_;
  std::vector<Gap> gaps_;  // ascending; the last one is everything above the newest event
  bool behind_ = false;
};

}  // namespace postrider::inspect
