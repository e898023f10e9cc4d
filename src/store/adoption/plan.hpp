#pragma once
/// \file
/// Plans the adoption, repair and release of an outbox table, on every SQL database.
///
/// A table with a "sent" column, or whose rows may be deleted, is only recorded, and the relay
/// moves its rows. Any other table gets a trigger that writes the event in the application's
/// transaction.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/operations.hpp>
#include <postrider/schema.hpp>

#include "store/adoption/adopted_table.hpp"
#include "store/adoption/trigger.hpp"

namespace postrider::adoption {

enum class AdoptionMethod : std::uint8_t { mark, delete_rows, trigger };

/// The word in `outbox_adoptions`.
[[nodiscard]] std::string method_word(AdoptionMethod method);

/// A row of `outbox_adoptions`.
struct AdoptionRecord {
  std::string table;
  AdoptionMethod method = AdoptionMethod::mark;
  std::string mapping;
  std::string store = {};  ///< the identity in the ids that are derived from its rows, if any

  /// The column `mapping`, which begins with the identity. Version 0.3.0 cannot read that field,
  /// and so never sends a row under another id.
  [[nodiscard]] std::string stored_mapping() const {
    return store.empty() ? mapping : "store=" + store + "," + mapping;
  }

  bool operator==(const AdoptionRecord&) const = default;
};

/// Returns nothing for a database that lacks the migration.
[[nodiscard]] Result<std::vector<AdoptionRecord>> list_adoptions(Tables& tables);
/// Adds the tables in Debezium's layout that were adopted before their adoptions were recorded.
[[nodiscard]] std::vector<AdoptionRecord> with_unrecorded(
    std::vector<AdoptionRecord> records, std::span<const ForwardingTrigger> triggers);
/// Reads the table and checks that it still has the recorded columns.
[[nodiscard]] Result<AdoptedTable> open_adopted_table(Tables& tables, const AdoptionRecord& record);

struct AdoptionRequest {
  std::string table;
  /// As for `--map`. What it leaves out is recognized, or kept from the table's earlier adoption.
  std::string mapping = {};
  /// Whether the unsent rows that the table has are sent. By default they are, when a table whose
  /// rows the relay marks or deletes is first adopted. A trigger cannot tell which rows are unsent.
  std::optional<bool> with_rows = {};
  bool delete_rows = false;
  std::optional<Timestamp> since = {};  ///< limits `with_rows` to the rows created from then on
  std::string renamed_from = {};
  bool has_debezium_route = false;  ///< A configured route has Debezium's format.
};

struct AdoptionPlan {
  AdoptedTable table;
  AdoptionRecord record;
  std::optional<AdoptionRecord> earlier;
  /// The relay or a trigger was at work on the table already.
  bool was_adopted = false;
  bool is_migrated = false;  ///< `outbox_adoptions` exists.
  bool with_rows = false;    ///< It has the request's value, or the default.
  /// The condition for the rows `t` that the table has now and that will become events. It is
  /// empty if there are none.
  std::string rows_to_send;
  /// The same for the unsent rows that the relay will leave alone from now on.
  std::string rows_left_alone;
  bool installs_trigger = false;
  std::string trigger_taken_from;  ///< another table, which loses the trigger

  std::vector<std::string> statements;   ///< They come first, and need no later migration.
  std::vector<std::string> bookkeeping;  ///< They need `outbox_adoptions`.
};

/// Checks the table and changes nothing. It also works before the first migration.
[[nodiscard]] Result<AdoptionPlan> plan_adoption(Tables& tables, const SchemaNames& names,
                                                 const AdoptionRequest& request);

struct ReleasePlan {
  std::string table;
  std::vector<std::string> statements;
};

/// Errors: `not_found` if the table is not adopted.
[[nodiscard]] Result<ReleasePlan> plan_release(Tables& tables, const SchemaNames& names,
                                               const std::string& table);

/// Runs the statements of a plan and, if they changed anything, adds a line to the audit log. MySQL
/// and MariaDB commit at each statement that changes a trigger; the plan can be run again then.
[[nodiscard]] Result<void> apply_adoption(Tables& tables, const AdoptionPlan& plan,
                                          const Operator& who);
[[nodiscard]] Result<void> apply_release(Tables& tables, const ReleasePlan& plan,
                                         const Operator& who);

}  // namespace postrider::adoption
