#pragma once
/// \file
/// The checks of `postrider doctor` that are the same on several databases.

#include <vector>

#include <postrider/diagnosis.hpp>

#include "store/common/sweep.hpp"
#include "store/sql/connection.hpp"

namespace postrider::store {

/// Compares the server's clock with `clock`.
Result<void> check_clocks(Session& session, const Clock& clock, const Examination& examination,
                          std::vector<Finding>& findings);

/// Looks for deliveries that contradict their events. It reads the whole table of deliveries.
Result<void> check_contradictions(Session& session, std::vector<Finding>& findings);

/// Returns the read marks in `partitions_list` of SQLite and MariaDB.
[[nodiscard]] Result<StoredMarks> read_stored_marks(Session& session);

}  // namespace postrider::store
