#pragma once
/// \file
/// The SQL of the trigger that forwards each new row of an adopted table to `outbox_events`. It
/// still has the placeholders `{schema}` and `{prefix}`.

#include <string>
#include <vector>

#include "features/adoption/adopted_table.hpp"

namespace postrider::maintenance {

/// With `with_rows`, the statements also copy the rows that the table has.
[[nodiscard]] std::vector<std::string> create_forwarding(const AdoptedTable& table, bool with_rows);
/// Makes the trigger fire in all sessions. It is for PostgreSQL only.
[[nodiscard]] std::string enable_forwarding(const std::string& table);
/// The statements do nothing where there is no trigger, or no table.
[[nodiscard]] std::vector<std::string> drop_forwarding(SqlDialect dialect,
                                                       const std::string& table);

}  // namespace postrider::maintenance
