#pragma once
/// \file
/// A view names each field of a record once. Its JSON, its details and its row in a list all come
/// from that.

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include <postrider/ids.hpp>

#include "cli/json_text.hpp"
#include "cli/table.hpp"

namespace postrider::cli {

class Fields {
 public:
  using Json = nlohmann::ordered_json;
  /// Each is the name of a field, or "NAME AS HEADING".
  using Columns = std::initializer_list<std::string_view>;

  /// Adds a field to the JSON and to the details. Ids, a `Seq`, times and enums become strings, a
  /// duration becomes milliseconds, and an empty optional becomes null.
  template <class T>
  Fields& add(std::string_view name, const T& value) {
    if constexpr (requires { value.has_value(); }) {
      return add(name, value.value_or(typename T::value_type())).null_if(!value);
    } else if constexpr (std::is_same_v<T, Timestamp>) {
      return append(name, json_if(value), false);
    } else if constexpr (std::is_same_v<T, milliseconds>) {
      return append(name, value.count(), true).shown_as(age_text(value));
    } else if constexpr (std::is_same_v<T, Seq>) {
      return add_serial(name, value.value());
    } else if constexpr (requires { value.value().to_string(); }) {
      return append(name, value.value().to_string(), false);
    } else if constexpr (std::is_enum_v<T>) {
      return append(name, to_string(value), false);
    } else {
      return append(name, value, std::is_integral_v<T> && !std::is_same_v<T, bool>);
    }
  }
  /// The JSON has a row's number as a string, because JavaScript would round it.
  Fields& add_serial(std::string_view name, std::int64_t number) {
    return append(name, std::to_string(number), true);
  }
  /// An empty string becomes null.
  Fields& add_or_null(std::string_view name, const std::string& text);
  /// Adds the field "payload", or "payload_base64" if the bytes are not valid UTF-8.
  Fields& add_payload(const std::string& bytes);
  /// Adds a column that only lists can show.
  Fields& add_column(std::string_view name, const std::string& text);

  // These change the field that was added last.
  Fields& null_if(bool condition);
  Fields& shown_as(std::string text);  ///< in the details and in lists
  Fields& styled(Style style);
  Fields& right_aligned();                   ///< in lists, as numbers are
  Fields& labelled(std::string_view label);  ///< in the details
  Fields& detailed_as(std::string text);
  Fields& not_in_details();

  [[nodiscard]] Json json() const;
  [[nodiscard]] std::string details(const Console& console) const;
  /// Returns the details of those of the named fields that exist, in this order.
  [[nodiscard]] std::string details(Columns names, const Console& console) const;
  [[nodiscard]] static std::string table(const std::vector<Fields>& rows, Columns columns,
                                         const Console& console);

 private:
  struct Field {
    std::string name;
    std::optional<Json> value;
    bool is_number = false;
    Table::Cell cell;
    std::string label;  ///< It is empty if the details leave the field out.
    std::optional<std::string> detail = {};
  };

  Fields& append(std::string_view name, const Json& value, bool is_number);
  [[nodiscard]] const Field& find(std::string_view name) const;

  std::vector<Field> fields_;
};

template <class Row>
nlohmann::ordered_json rows_json(const std::vector<Row>& rows, Fields (*fields_of)(const Row&)) {
  auto json = nlohmann::ordered_json::array();
  for (const auto& row : rows)
    json.push_back(fields_of(row).json());
  return json;
}

template <class Row>
std::string rows_table(const std::vector<Row>& rows, Fields (*fields_of)(const Row&),
                       Fields::Columns columns, const Console& console) {
  std::vector<Fields> all;
  for (const auto& row : rows)
    all.push_back(fields_of(row));
  return Fields::table(all, columns, console);
}

}  // namespace postrider::cli
