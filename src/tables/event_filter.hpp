#pragma once
/// \file
/// The conditions by which a search and a replay select events.

#include <optional>
#include <string>

#include <postrider/event.hpp>

#include "tables/tables.hpp"

namespace postrider::inspect {

/// A span of time that includes both of its ends. Either end may be open.
struct TimeWindow {
  std::optional<Timestamp> since = {};
  std::optional<Timestamp> until = {};

  [[nodiscard]] bool is_open() const { return !since && !until; }
  [[nodiscard]] bool contains(Timestamp time) const {
    return time >= since.value_or(time) && time <= until.value_or(time);
  }
};

/// Returns the parameters of the SQL word `{event_filter}`, followed by `more`. An empty type or
/// aggregate id selects all. The database may compare more loosely than the caller, who therefore
/// checks each row again.
[[nodiscard]] SqlParameters event_filter(const std::string& type, const Aggregate& aggregate,
                                         const TimeWindow& written, const SqlParameters& more);

}  // namespace postrider::inspect
