#pragma once
/// \file
/// The pieces of SQL that read a row of an adopted table. The relay, the trigger and the preview
/// all use them, so that a row means the same to each.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/clock.hpp>

#include "store/adoption/adopted_table.hpp"

namespace postrider::adoption {

/// Ownership: borrows the table, which must be mapped.
class RowSql {
 public:
  /// `row` is the table's alias, or NEW in a trigger. It is empty for bare column names.
  explicit RowSql(const AdoptedTable& table, std::string_view row = "t")
      : table_(&table), dialect_(table.dialect()), row_(row) {}

  [[nodiscard]] std::string quoted(const std::string& identifier) const;
  [[nodiscard]] std::string literal(std::string_view text) const;
  [[nodiscard]] std::string table_name() const;
  /// The table with its alias, for FROM.
  [[nodiscard]] std::string from() const;
  [[nodiscard]] std::string value(const TableColumn& column) const;
  /// The column of `field`, or NULL.
  [[nodiscard]] std::string value(std::string_view field) const;
  /// The column as a string. Binary data stays as it is.
  [[nodiscard]] std::string text(const TableColumn& column) const;
  /// The value of `field` as a string, or NULL. Binary data stays as it is.
  [[nodiscard]] std::string text(std::string_view field) const;
  /// The same, but binary data becomes hexadecimal digits.
  [[nodiscard]] std::string printable(std::string_view field) const;
  /// The column `headers` as JSON, with the fields `header.NAME` added to it; or NULL.
  [[nodiscard]] std::string headers() const;
  /// The condition that a plain payload column has the number of a large object that was written
  /// together with the row. It is empty where that cannot be.
  [[nodiscard]] std::string payload_is_large_object() const;
  /// A string that is equal for the rows of one aggregate. It fails for no row.
  [[nodiscard]] std::string ordering_key() const;
  /// The size of payload and headers in bytes. It fails for no row. Unless it is to be `exact`, a
  /// large value that is costly to measure counts as 8 MiB.
  [[nodiscard]] std::string content_size(bool exact) const;

  /// The time in `field` as seconds since 1970, whatever the session's time zone is; or NULL.
  [[nodiscard]] std::string seconds(std::string_view field) const;
  [[nodiscard]] std::string seconds_now() const;
  /// The column `created_at` as a string that does not depend on the session's time zone.
  [[nodiscard]] std::string creation_time() const;
  /// The row's key as `outbox_adoption_skips` has it.
  [[nodiscard]] std::string skip_key() const;

  /// Requires: there is a filter.
  [[nodiscard]] std::string passes_filter() const;
  /// The condition that a row passes the filter and is not marked as sent.
  [[nodiscard]] std::string unsent() const;
  /// The condition that a row is unsent, due, and not listed in `outbox_adoption_skips`.
  [[nodiscard]] std::string movable() const;
  [[nodiscard]] std::string created_before(Timestamp time) const;
  /// The assignment that marks a row. Requires: there is a column `sent`.
  [[nodiscard]] std::string mark_as_sent() const;

  /// The field that orders the rows: `order`, `key` or `created_at`. It is empty if none does.
  [[nodiscard]] std::string_view order_field() const;
  /// The list for ORDER BY.
  [[nodiscard]] std::string order() const;
  /// The CREATE INDEX that gives the relay the unsent rows in their order. Nothing if there is such
  /// an index. On PostgreSQL, it leaves out the table's descendants: see `index_advice`.
  [[nodiscard]] std::optional<std::string> missing_index() const;
  /// The columns and the condition of that index.
  [[nodiscard]] std::string index_definition() const;

 private:
  [[nodiscard]] std::string as_text(const std::string& expression) const;
  [[nodiscard]] std::string read_source(const ValueSource& source, bool as_json) const;
  [[nodiscard]] std::string read_json_field(const ValueSource& source, bool as_json) const;
  [[nodiscard]] std::string decodable(const std::string& json) const;
  [[nodiscard]] std::string header_value(std::string_view field) const;
  [[nodiscard]] std::string iso_time(const TableColumn& column) const;
  [[nodiscard]] bool can_index_order() const;
  [[nodiscard]] std::string large_object_number(const TableColumn& column) const;
  [[nodiscard]] std::string size_of(std::string_view field, bool exact) const;
  [[nodiscard]] std::string local_seconds(const std::string& time) const;
  [[nodiscard]] std::string local_now() const;
  [[nodiscard]] std::string not_marked() const;

  const TableColumn* column(std::string_view field) const { return table_->column(field); }

  const AdoptedTable* table_;
  SqlDialect dialect_;
  std::string_view row_;
};

/// The statements that create `RowSql::missing_index` without blocking writers for long. There are
/// none if it is not missing.
[[nodiscard]] Result<std::vector<std::string>> index_advice(Tables& tables,
                                                            const AdoptedTable& table);

/// Turns the ways in which applications write "no headers" into NULL.
[[nodiscard]] std::string null_if_no_headers(const std::string& headers);

/// MySQL sorts whole rows, and fails if one JSON value does not fit into its buffer. Run this
/// before a statement that sorts payloads. The server allocates only as much as it needs.
inline constexpr std::string_view mysql_large_sort = "SET SESSION sort_buffer_size = 1073741824";

}  // namespace postrider::adoption
