#pragma once
/// \file
/// The trigger that forwards each new row of an adopted table to `outbox_events`. Its SQL still has
/// the placeholders `{schema}` and `{prefix}`.

#include <span>
#include <string>
#include <vector>

#include "store/adoption/adopted_table.hpp"

namespace postrider::adoption {

/// A forwarding trigger that the catalog lists.
struct ForwardingTrigger {
  std::string table;
  std::string state;  ///< as in pg_trigger.tgenabled
  std::string name;
  std::string routine;  ///< its function on PostgreSQL, and otherwise its name
  std::string body;     ///< empty if this user may not read it

  /// Tells whether it was made for a table of this name, which may have been renamed since.
  [[nodiscard]] bool was_made_for(const std::string& table_name) const;
  /// On PostgreSQL, the tables in Debezium's layout share one function. It works on every version
  /// of the schema, and the rollback of the first migration drops it with its triggers.
  [[nodiscard]] bool needs_no_record() const;
  /// Tells whether an earlier version made it without the aggregate's lock or the time zone.
  [[nodiscard]] bool is_outdated(const AdoptedTable& adopted) const;
};

[[nodiscard]] Result<std::vector<ForwardingTrigger>> list_forwarding_triggers(Tables& tables);
/// Returns null if the table has none.
[[nodiscard]] const ForwardingTrigger* trigger_on(std::span<const ForwardingTrigger> triggers,
                                                  const std::string& table);

/// Creates the trigger, or replaces it so that no row is written while there is none. A trigger
/// that was made for this name and is now on another table is dropped.
[[nodiscard]] std::vector<std::string> install_forwarding(
    const AdoptedTable& table, std::span<const ForwardingTrigger> existing);
/// Copies the rows that meet `condition` and are not in `outbox_events` under their id.
[[nodiscard]] std::vector<std::string> copy_rows(const AdoptedTable& table,
                                                 const std::string& condition);
/// The condition that no event has the id of the row `t`.
[[nodiscard]] std::string not_forwarded(const AdoptedTable& table);
/// Makes the trigger fire in all sessions. It is for PostgreSQL only.
[[nodiscard]] std::string enable_forwarding(const std::string& table);
/// The statements do nothing where there is no trigger, or no table.
[[nodiscard]] std::vector<std::string> drop_forwarding(SqlDialect dialect, const std::string& table,
                                                       std::span<const ForwardingTrigger> existing);

}  // namespace postrider::adoption
