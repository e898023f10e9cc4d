#pragma once
/// \file
/// Recognizes the columns of an outbox table: by the layout of a framework, or by their names.

#include <string_view>

#include "store/adoption/adopted_table.hpp"

namespace postrider::adoption {

/// The table that a framework creates. Columns are named as `simplified_name` spells them.
struct Layout {
  std::string_view framework;
  std::string_view columns;  ///< A table with all of these has the layout.
  /// As for `--map`. {name} stands for a column, and a field is left out if the table lacks it.
  std::string_view mapping;
  /// The column that tells apart the rows of different consumers, if they share the table.
  std::string_view audience;
  std::string_view advice;
  /// Set if the application itself finishes rows, which the relay would then miss. It says how.
  std::string_view race = {};
  /// The column that is set once the application has processed a row that a trigger would copy.
  std::string_view completed = {};
};

/// Returns null for a table of no known framework.
[[nodiscard]] const Layout* find_layout(const AdoptedTable& table);

/// Returns the column whose name `simplified_name` spells so, or null.
[[nodiscard]] const TableColumn* column_like(const AdoptedTable& table, std::string_view simple);

/// The column `Layout::completed`, or null.
[[nodiscard]] const TableColumn* completion_column(const AdoptedTable& table);

/// Completes `given`, and drops the fields that it leaves empty.
[[nodiscard]] ColumnMapping recognize_columns(const AdoptedTable& table, ColumnMapping given);

/// Tells whether a column of this name usually holds `field`.
[[nodiscard]] bool is_usual_name(std::string_view field, std::string_view column);

/// The five columns of Debezium's outbox event router, as for `--map`.
inline constexpr std::string_view debezium_mapping =
    "id=id,type=type,payload=payload,aggregate_type=aggregatetype,aggregate_id=aggregateid";

/// Errors: `invalid_argument`, which lists the columns that are missing or of another type.
[[nodiscard]] Result<void> check_debezium_layout(const AdoptedTable& table);

}  // namespace postrider::adoption
