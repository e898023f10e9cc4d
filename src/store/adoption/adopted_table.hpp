#pragma once
/// \file
/// An outbox table of the application: its columns, and where it has each field of an event.

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "store/adoption/mapping.hpp"
#include "tables/tables.hpp"

namespace postrider::adoption {

enum class ColumnKind : std::uint8_t {
  text,
  integer,
  number,  ///< with a fraction
  boolean,
  time,
  bytes,
  large_object,
  untyped
};

struct TableColumn {
  std::string name;
  ColumnKind kind = ColumnKind::text;
  std::string type;  ///< as SQL spells it
  bool required = false;
  bool primary = false;
  bool unique = false;
  bool counter = false;   ///< The database numbers the rows in this column, in their order.
  bool has_zone = false;  ///< The time is an instant, and not the reading of a local clock.
  std::string index;      ///< an index that helps to search by this column; may be empty
  /// The columns in whose order an index gives the rows that have one value in this column.
  std::vector<std::string> sorted_by = {};
};

/// Tells whether the column's type allows a UUID as a value.
[[nodiscard]] bool may_hold_uuid(const TableColumn& column);

/// What PostgreSQL's row level security means for the connected role.
enum class RowSecurity : std::uint8_t {
  off,
  sees_all,   ///< It is on, but this role may read and update every row.
  read_only,  ///< This role may read every row, but perhaps not update it.
  hides_rows
};

class AdoptedTable {
 public:
  /// Reads the table's columns from the catalog. `name` is spelled as in SQL.
  ///
  /// Errors: `not_found`; `invalid_argument` for a table that cannot be adopted.
  [[nodiscard]] static Result<AdoptedTable> read(Tables& tables, const std::string& name);

  /// Checks a complete mapping and uses it from now on.
  [[nodiscard]] Result<void> map(ColumnMapping mapping);
  /// Checks what moving rows needs beyond that.
  [[nodiscard]] Result<void> check_movable() const;
  /// The fields of `mapping` that name a column which the table does not have.
  [[nodiscard]] std::vector<std::string> lost_fields(const ColumnMapping& mapping) const;

  [[nodiscard]] SqlDialect dialect() const { return dialect_; }
  /// MySQL has the dialect of MariaDB, but no trigger on `outbox_events`.
  [[nodiscard]] bool is_on_mysql() const { return is_on_mysql_; }
  [[nodiscard]] RowSecurity row_security() const { return row_security_; }
  /// Tells whether hidden columns record the order in which an aggregate's rows were written.
  [[nodiscard]] bool has_storage_order() const;
  [[nodiscard]] bool is_partitioned() const { return is_partitioned_; }
  /// In a partitioned table and in a partition, a unique index must include the partition key.
  [[nodiscard]] bool restricts_unique_indexes() const { return is_partitioned_ || is_partition_; }
  /// The columns that choose a row's partition, at any level. They are known on PostgreSQL only.
  [[nodiscard]] const std::vector<std::string>& partition_columns() const {
    return partition_columns_;
  }
  /// A partition column that can differ between the unsent rows of one aggregate and one time, or
  /// an empty string.
  [[nodiscard]] std::string scattering_column() const;
  /// The name in `outbox_adoptions` and in messages. On PostgreSQL it includes the schema.
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] const std::vector<TableColumn>& columns() const { return columns_; }
  [[nodiscard]] const TableColumn* find_column(std::string_view name) const;

  [[nodiscard]] const ColumnMapping& mapping() const { return mapping_; }
  [[nodiscard]] bool has(std::string_view field) const { return mapping_.contains(field); }
  /// The value of a field such as `sent_value`, or an empty string.
  [[nodiscard]] std::string setting(std::string_view field) const;
  [[nodiscard]] std::span<const ValueSource> sources(std::string_view field) const;
  /// Returns null unless `field` is simply the value of one column.
  [[nodiscard]] const TableColumn* column(std::string_view field) const;
  /// The fields `header.NAME`.
  [[nodiscard]] std::vector<std::string> header_fields() const;
  /// Tells whether any field reads from this column.
  [[nodiscard]] bool uses(const TableColumn& column) const;
  /// Tells whether `field` is mapped to a column that can be read as a time.
  [[nodiscard]] bool has_time(std::string_view field) const;
  [[nodiscard]] bool has_large_objects() const;
  /// An integer column is a flag unless its name suggests a time. Requires: `sent` is mapped.
  [[nodiscard]] bool sent_is_flag() const;

  [[nodiscard]] std::string default_content_type() const;

  /// See `AdoptionRecord::store`.
  [[nodiscard]] const std::string& store() const { return store_; }
  void set_store(const std::string& store) { store_ = store; }

 private:
  [[nodiscard]] Result<std::vector<ValueSource>> sources_in(const ColumnMapping& mapping,
                                                            const std::string& field) const;
  [[nodiscard]] Result<void> check_sent_column() const;
  [[nodiscard]] Result<void> check_settings() const;
  [[nodiscard]] Result<void> check_header_fields() const;

  SqlDialect dialect_ = SqlDialect::sqlite;
  bool is_on_mysql_ = false;
  bool has_storage_order_ = false;
  bool is_partitioned_ = false;
  bool is_partition_ = false;
  std::vector<std::string> partition_columns_;
  RowSecurity row_security_ = RowSecurity::off;
  std::string name_;
  std::string store_;
  std::vector<TableColumn> columns_;
  ColumnMapping mapping_;
  std::map<std::string, std::vector<ValueSource>, std::less<>> sources_;
};

/// A table's name without schema and quotes. It is the default of `aggregate_type`.
[[nodiscard]] std::string short_table_name(const std::string& name);

/// Says what to do if the table's policies keep rows from the connected role.
[[nodiscard]] std::string row_security_remedy(const AdoptedTable& table);

}  // namespace postrider::adoption
