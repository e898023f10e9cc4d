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

struct RowEvent {
  NewEvent event;  ///< It has an id.
  std::string key;
  std::string created_at;   ///< followed by the column `version`, if there is one
  bool has_own_id = false;  ///< The id is the row's UUID, and otherwise its `derived_id`.
};

/// A version 8 UUID that is the same whenever the row is read. The content is part of it because a
/// table may use a key again after it was emptied.
[[nodiscard]] EventId derived_id(const AdoptedTable& table, const RowEvent& row);

/// Errors: why the row is not a valid event. The message has nothing of its payload or headers.
[[nodiscard]] Result<RowEvent> event_of_row(const AdoptedTable& table, SqlRow row);

/// A sentence without its article. Requires: the payload is simply a column.
[[nodiscard]] std::string large_object_problem(const AdoptedTable& table);

}  // namespace postrider::adoption
