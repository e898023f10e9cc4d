#pragma once
/// \file
/// Turns a row of an adopted table into its event.

#include <string>
#include <vector>

#include <postrider/event.hpp>

#include "store/adoption/adopted_table.hpp"

namespace postrider::adoption {

/// The list for SELECT, whose first column is the row's key. With `may_be_oversized`, content that
/// is too large for an event is measured and not sent.
[[nodiscard]] std::string event_columns(const AdoptedTable& table, bool may_be_oversized);
[[nodiscard]] std::vector<SqlType> event_column_types();

/// Errors: why the row is not a valid event. The message has nothing of its payload or headers.
[[nodiscard]] Result<NewEvent> event_of_row(const AdoptedTable& table, SqlRow row);

}  // namespace postrider::adoption
