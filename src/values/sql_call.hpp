#pragma once
/// \file
/// A statement with its parameters, and its answer, as values that are the same on every database.

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <postrider/clock.hpp>
#include <postrider/sql_driver.hpp>

namespace postrider {

enum class SqlType : std::uint8_t { integer, text, time };

struct SqlBytes {
  std::string bytes;
};
/// `std::monostate` is NULL.
using SqlValue = std::variant<std::monostate, std::int64_t, std::string, Timestamp, SqlBytes>;
using SqlRow = std::vector<SqlValue>;

struct SqlParameter {
  const char* name;  ///< with its colon: ":id"
  SqlValue value;
};
using SqlParameters = std::vector<SqlParameter>;

struct SqlCall {
  std::string_view name;
  std::string_view text;     ///< in static storage; `{schema}` and `{prefix}` are not filled in
  SqlParameters parameters;  ///< in the same order in every call of one statement
  std::vector<SqlType> columns;
};

struct SqlAnswer {
  std::vector<SqlRow> rows;
  std::int64_t affected = 0;  ///< by an INSERT, UPDATE or DELETE
};

/// Requires for these three: the column is NOT NULL and was asked for with this type.
[[nodiscard]] inline const std::string& as_text(const SqlValue& value) {
  return std::get<std::string>(value);
}
[[nodiscard]] inline std::int64_t as_integer(const SqlValue& value) {
  return std::get<std::int64_t>(value);
}
[[nodiscard]] inline Timestamp as_time(const SqlValue& value) {
  return std::get<Timestamp>(value);
}

}  // namespace postrider
