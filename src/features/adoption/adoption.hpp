#pragma once
/// \file
/// Adopts and releases outbox tables of the application, on every SQL database.
///
/// A table with a "sent" column, or whose rows may be deleted, is only recorded; `RowMover` does
/// the rest. Any other table gets a trigger that writes the event in the application's transaction.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "features/adoption/adopted_table.hpp"

namespace postrider::maintenance {

enum class AdoptionMethod : std::uint8_t { mark, delete_rows, trigger };

/// The word in `outbox_adoptions`.
[[nodiscard]] std::string method_word(AdoptionMethod method);

/// A row of `outbox_adoptions`.
struct AdoptionRecord {
  std::string table;
  AdoptionMethod method = AdoptionMethod::mark;
  std::string mapping;
};

/// Returns nothing for a database that lacks the migration.
[[nodiscard]] Result<std::vector<AdoptionRecord>> list_adoptions(SqlSession& session);
/// Reads the table and checks that it still has the recorded columns.
[[nodiscard]] Result<AdoptedTable> open_adopted_table(SqlSession& session,
                                                      const AdoptionRecord& record);

struct AdoptionRequest {
  std::string table;
  std::string mapping;  ///< "field=column,…"; what it leaves out is recognized by name
  bool with_rows = false;
  bool delete_rows = false;
};

struct AdoptionPlan {
  AdoptionRecord record;
  bool was_adopted = false;
  std::int64_t rows_left_alone = 0;  ///< unsent rows that will not become events
  std::optional<std::string> missing_index;
  std::vector<std::string> statements;
};

/// Checks the table and changes nothing. It also works before the first migration.
[[nodiscard]] Result<AdoptionPlan> plan_adoption(SagaStore& database, const SchemaNames& names,
                                                 const AdoptionRequest& request, Deadline deadline);

/// Returns the statements that undo an adoption. Errors: `not_found` if there is none.
[[nodiscard]] Result<std::vector<std::string>> plan_release(SagaStore& database,
                                                            const SchemaNames& names,
                                                            const std::string& table,
                                                            Deadline deadline);

/// Runs the statements of a plan in one transaction, as far as the database allows that for DDL.
[[nodiscard]] Result<void> apply_statements(SagaStore& database,
                                            const std::vector<std::string>& statements,
                                            Deadline deadline);

/// For `doctor`: missing or disabled triggers, changed tables, and rows that are left alone.
[[nodiscard]] Result<Diagnosis> examine_adoptions(SagaStore& database, Deadline deadline);

}  // namespace postrider::maintenance
