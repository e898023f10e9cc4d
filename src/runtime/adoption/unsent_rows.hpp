#pragma once
/// \file
/// The statements with which the relay finds, locks, reads and finishes rows of an adopted table.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "store/adoption/plan.hpp"
#include "store/adoption/row_sql.hpp"

namespace postrider::adoption {

/// A function that takes keys takes 1 to this many.
inline constexpr std::size_t max_batch_rows = 200;

/// The list for IN. On PostgreSQL, the values are sent as strings and converted to `type`.
[[nodiscard]] std::string list_placeholders(SqlDialect dialect, const std::string& type);
/// The parameters of that list. The last value fills the rest of it.
[[nodiscard]] std::vector<SqlParameter> list_parameters(const std::vector<SqlValue>& values);

struct UnsentRow {
  std::string key;
  std::string skip_key;
  std::string ordering_key = {};
  std::size_t bytes = 0;
  bool is_unsent = false;  ///< Nobody has sent, deleted or delayed it since it was found.
  bool is_ours = false;    ///< This transaction has locked it.
};

/// Ownership: borrows the open transaction and the table.
class UnsentRows {
 public:
  UnsentRows(Tables& tables, const AdoptedTable& table)
      : tables_(tables), table_(table), row_(table) {}

  /// Reads the next keys from one snapshot and without locks, so that their order is consistent.
  Result<std::vector<UnsentRow>> find(std::size_t limit);
  /// Locks the rows that are still unsent and that nobody else has locked, and fills in the other
  /// fields of `rows`.
  Result<void> lock(std::span<UnsentRow> rows);
  /// Returns the `event_columns` of locked rows, by key.
  Result<std::map<std::string, SqlRow>> read(const std::vector<std::string>& keys);
  /// Marks or deletes the rows.
  Result<void> finish(AdoptionMethod method, const std::vector<std::string>& keys);
  Result<std::int64_t> count_unsent(const std::vector<std::string>& keys);
  /// Forgets skipped rows that have been sent or deleted, because their keys may be used again.
  Result<void> forget_finished_skips();

 private:
  /// Runs "`head` WHERE key IN (`keys`) `tail`".
  Result<SqlAnswer> run_by_key(const char* name, const std::string& head,
                               const std::vector<std::string>& keys, const std::string& tail,
                               std::vector<SqlType> columns);
  [[nodiscard]] std::string table_by_key() const;
  [[nodiscard]] std::string and_filter(const std::string& condition) const;

  Tables& tables_;
  const AdoptedTable& table_;
  RowSql row_;
};

}  // namespace postrider::adoption
