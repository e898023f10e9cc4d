#pragma once
/// \file
/// An outbox table of the application: its columns, which field of an event each of them holds, and
/// the pieces of SQL that follow from that.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/saga/store.hpp>

namespace postrider::maintenance {

enum class ColumnKind : std::uint8_t { text, integer, boolean, time, bytes, untyped };

struct TableColumn {
  std::string name;
  ColumnKind kind = ColumnKind::text;
  std::string type;  ///< as SQL spells it
  bool required = false;
  bool primary = false;
  bool unique = false;
  std::string index;  ///< an index that helps to search by this column; may be empty
};

/// Column names by field, such as `type` to `event_type`. `unsent_value` and `sent_value`
/// hold the values of a status column instead.
using ColumnMapping = std::map<std::string, std::string, std::less<>>;

/// Reads "field=column,field=column". Errors: `invalid_argument`, which lists the fields.
[[nodiscard]] Result<ColumnMapping> parse_mapping(std::string_view text);
[[nodiscard]] std::string mapping_text(const ColumnMapping& mapping);

[[nodiscard]] Error adoption_refused(std::string message,
                                     ErrorCode code = ErrorCode::invalid_argument);

class AdoptedTable {
 public:
  /// Reads the table's columns from the catalog. `name` is spelled as in SQL.
  ///
  /// Errors: `not_found`; `invalid_argument` for a table that cannot be adopted.
  [[nodiscard]] static Result<AdoptedTable> read(SqlSession& session, const std::string& name);

  /// Completes `given` with the columns that have a usual name.
  [[nodiscard]] ColumnMapping recognize(ColumnMapping given) const;
  /// Checks a complete mapping and uses it from now on.
  [[nodiscard]] Result<void> map(ColumnMapping mapping);
  /// Checks what moving rows needs beyond that.
  [[nodiscard]] Result<void> check_movable() const;

  [[nodiscard]] SqlDialect dialect() const { return dialect_; }
  /// The name in `outbox_adoptions` and in messages. On PostgreSQL it includes the schema.
  [[nodiscard]] const std::string& name() const { return name_; }
  /// The aggregate type of a row that has an aggregate id only.
  [[nodiscard]] std::string default_aggregate_type() const;
  [[nodiscard]] std::string default_content_type() const;
  [[nodiscard]] const ColumnMapping& mapping() const { return mapping_; }
  [[nodiscard]] bool has_column(std::string_view name) const {
    return find_column(name) != nullptr;
  }
  /// Returns null if no column holds `field`.
  [[nodiscard]] const TableColumn* column(std::string_view field) const;

  // The remaining functions return SQL, in which the table has the alias `t` unless `row` is given.
  [[nodiscard]] std::string quoted(const std::string& identifier) const;
  [[nodiscard]] std::string sql_name() const;
  /// The column of `field`, or NULL.
  [[nodiscard]] std::string value(std::string_view field, std::string_view row = "t") const;
  /// The same as a string. Binary data stays as it is.
  [[nodiscard]] std::string text(std::string_view field, std::string_view row = "t") const;
  /// The same as a string. Binary data becomes hexadecimal digits.
  [[nodiscard]] std::string printable(std::string_view field, std::string_view row = "t") const;
  /// The column `created_at` as a string that does not depend on the session's time zone.
  [[nodiscard]] std::string creation_time() const;
  /// The row's key as `outbox_adoption_skips` has it.
  [[nodiscard]] std::string skip_key() const;
  /// The condition that a row is not marked as sent. `row` may be empty.
  [[nodiscard]] std::string unsent(std::string_view row = "t") const;
  /// The condition that a row is unsent, due, and not listed in `outbox_adoption_skips`.
  [[nodiscard]] std::string movable() const;
  /// The assignment that marks a row. Requires: there is a column `sent`.
  [[nodiscard]] std::string mark_as_sent() const;
  [[nodiscard]] std::string order() const;
  /// The CREATE INDEX that lets the relay find unsent rows quickly. Nothing if there is such an
  /// index, or no column `sent`.
  [[nodiscard]] std::optional<std::string> missing_index() const;

 private:
  [[nodiscard]] const TableColumn* find_column(std::string_view name) const;
  [[nodiscard]] Result<void> check_sent_column() const;
  [[nodiscard]] bool sent_is_flag() const;

  SqlDialect dialect_ = SqlDialect::sqlite;
  std::string name_;
  std::string storage_order_;  // a hidden column that roughly follows the order of insertion
  std::vector<TableColumn> columns_;
  ColumnMapping mapping_;
};

}  // namespace postrider::maintenance
