#include "features/common/fields.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/base64.hpp"
#include "base/utf8.hpp"

namespace postrider::cli {

Fields& Fields::append(std::string_view name, const Json& value, bool is_number) {
  std::string text;
  if (value.is_string()) {
    text = value.get<std::string>();
  } else if (value.is_boolean()) {
    text = value.get<bool>() ? "yes" : "no";
  } else if (!value.is_null()) {
    text = value.dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  fields_.push_back({std::string(name),
                     std::make_optional(value),
                     is_number,
                     {std::move(text)},
                     std::string(name)});
  return *this;
}

Fields& Fields::add_or_null(std::string_view name, const std::string& text) {
  return add(name, text).null_if(text.empty());
}

Fields& Fields::add_payload(const std::string& bytes) {
  return first_invalid_utf8(bytes) ? add("payload_base64", encode_base64(bytes))
                                   : add("payload", bytes);
}

Fields& Fields::add_column(std::string_view name, const std::string& text) {
  add(name, text).fields_.back().value.reset();
  return not_in_details();
}

Fields& Fields::null_if(bool condition) {
  if (!condition) return *this;
  fields_.back().value.emplace(nullptr);
  return shown_as("");
}

Fields& Fields::shown_as(std::string text) {
  fields_.back().cell.text = std::move(text);
  return *this;
}

Fields& Fields::styled(Style style) {
  fields_.back().cell.style = style;
  return *this;
}

Fields& Fields::right_aligned() {
  fields_.back().is_number = true;
  return *this;
}

Fields& Fields::labelled(std::string_view label) {
  fields_.back().label = label;
  return *this;
}

Fields& Fields::detailed_as(std::string text) {
  fields_.back().detail = std::move(text);
  return *this;
}

Fields& Fields::not_in_details() {
  return labelled("");
}

const Fields::Field& Fields::find(std::string_view name) const {
  const auto found = std::ranges::find(fields_, name, &Field::name);
  POSTRIDER_ASSERT(found != fields_.end());
  return *found;
}

Fields::Json Fields::json() const {
  Json json;
  for (const auto& field : fields_) {
    if (field.value) json[field.name] = *field.value;
  }
  return json;
}

std::string Fields::details(const Console& console) const {
  Table table({{"field"}, {"value"}});
  for (const auto& field : fields_) {
    if (!field.label.empty())
      table.add({{field.label}, {field.detail.value_or(field.cell.text), field.cell.style}});
  }
  return table.text(console);
}

std::string Fields::details(Columns names, const Console& console) const {
  Fields chosen;
  for (const auto name : names) {
    const auto found = std::ranges::find(fields_, name, &Field::name);
    if (found != fields_.end()) chosen.fields_.push_back(*found);
  }
  return chosen.details(console);
}

std::string Fields::table(const std::vector<Fields>& rows, Columns columns,
                          const Console& console) {
  constexpr std::string_view as = " AS ";
  std::vector<std::string_view> names;
  std::vector<Table::Column> headings;
  for (const auto column : columns) {
    const auto name = names.emplace_back(column.substr(0, column.find(as)));
    const auto heading = name == column ? name : column.substr(name.size() + as.size());
    headings.push_back({std::string(heading), !rows.empty() && rows.front().find(name).is_number});
  }
  Table table(std::move(headings));
  for (const auto& row : rows) {
    std::vector<Table::Cell> cells;
    for (const auto name : names)
      cells.push_back(row.find(name).cell);
    table.add(std::move(cells));
  }
  return table.text(console);
}

}  // namespace postrider::cli
