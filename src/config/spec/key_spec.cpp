#include "config/spec/key_spec.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/duration.hpp"

namespace postrider::config::builders {

std::string in_quotes(std::string_view text) {
  return text.empty() ? std::string() : fmt::format("\"{}\"", text);
}

std::string shown(const std::string& value) {
  return in_quotes(value);
}
std::string shown(std::size_t value) {
  return std::to_string(value);
}
std::string shown(int value) {
  return std::to_string(value);
}
std::string shown(const std::optional<std::size_t>& value) {
  return value ? std::to_string(*value) : "";
}
std::string shown(bool value) {
  return value ? "true" : "false";
}
std::string shown(milliseconds value) {
  return in_quotes(duration_text(value));
}
std::string shown(const std::vector<std::string>& values) {
  if (values.empty()) return "[]";
  return fmt::format("[\"{}\"]", fmt::join(values, "\", \""));
}
std::string shown(const std::vector<milliseconds>& values) {
  std::vector<std::string> texts;
  std::transform(values.begin(), values.end(), std::back_inserter(texts), duration_text);
  return shown(texts);
}

void assign(std::string& member, const Checked& value) {
  member = std::get<std::string>(value);
}
void assign(std::size_t& member, const Checked& value) {
  member = static_cast<std::size_t>(std::get<std::int64_t>(value));
}
void assign(int& member, const Checked& value) {
  member = static_cast<int>(std::get<std::int64_t>(value));
}
void assign(std::optional<std::size_t>& member, const Checked& value) {
  member = static_cast<std::size_t>(std::get<std::int64_t>(value));
}
void assign(milliseconds& member, const Checked& value) {
  member = milliseconds(std::get<std::int64_t>(value));
}
void assign(bool& member, const Checked& value) {
  member = std::get<bool>(value);
}
void assign(std::vector<std::string>& member, const Checked& value) {
  member = std::get<std::vector<std::string>>(value);
}
void assign(std::vector<milliseconds>& member, const Checked& value) {
  member = std::get<std::vector<milliseconds>>(value);
}

}  // namespace postrider::config::builders
