#pragma once
/// \file
/// Checks the ranges of the cursor mark against the event table.
///
/// A range is only a hint, like a read position. A partial restore can leave ranges without their
/// events, and new events that get those numbers would count as routed. The check cuts such numbers
/// out of their ranges, after which the claim or the sweep finds the events.
///
/// Thread safety: one thread at a time.

#include <cstdint>
#include <optional>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "store/postgres/connection/postgres_connection.hpp"

namespace postrider::store::postgres {

class RangeCheck {
 public:
  /// Runs the check if it is due, which it is after each reconnect. It reads the newest ranges and
  /// one slice of the older ones. Returns whether it has repaired any.
  Result<bool> run(PostgresConnection& connection, Timestamp now, Deadline deadline);

 private:
  std::int64_t session_ = 0;
  std::optional<Timestamp> checked_at_;
  std::optional<Timestamp> history_begun_at_;
  std::int64_t history_top_ = 0;  // The next slice ends here; zero between two passes.
};

/// The check of `postrider doctor`, on the newest 10,000 ranges, or on all if `deep`.
[[nodiscard]] Result<void> diagnose_ranges(PostgresConnection& connection, bool deep,
                                           Deadline deadline, std::vector<Finding>& findings);

}  // namespace postrider::store::postgres
