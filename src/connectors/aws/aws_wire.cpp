#include "connectors/aws/aws_wire.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/percent_encoding.hpp"
#include "base/utf8.hpp"

namespace postrider::aws {

void append_form_field(std::string& form, std::string_view name, std::string_view value) {
  if (!form.empty()) form += '&';
  form += name;
  form += '=';
  form += percent_encoded(value, [](char c, std::size_t /*position*/) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' || c == '.';
  });
}

bool is_allowed_text(std::string_view text) noexcept {
  const auto is_printable_ascii = [](char c) { return c >= ' ' && c < '\x7f'; };
  if (std::ranges::all_of(text, is_printable_ascii)) return !text.empty();
  const auto is_forbidden = [](char c) {
    return static_cast<unsigned char>(c) < ' ' && c != '\t' && c != '\n' && c != '\r';
  };
  // The last two are U+FFFE and U+FFFF.
  return std::ranges::none_of(text, is_forbidden) && !first_invalid_utf8(text) &&
         text.find("\xef\xbf\xbe") == text.npos && text.find("\xef\xbf\xbf") == text.npos;
}

std::vector<std::string_view> xml_elements(std::string_view xml, std::string_view name) {
  const auto start_tag = fmt::format("<{}>", name);
  const auto end_tag = fmt::format("</{}>", name);
  std::vector<std::string_view> contents;
  for (auto start = xml.find(start_tag); start != xml.npos; start = xml.find(start_tag)) {
    xml.remove_prefix(start + start_tag.size());
    const auto end = xml.find(end_tag);
    if (end == xml.npos) break;
    contents.push_back(xml.substr(0, end));
    xml.remove_prefix(end);
  }
  return contents;
}

std::string_view xml_element(std::string_view xml, std::string_view name) {
  const auto all = xml_elements(xml, name);
  return all.empty() ? std::string_view() : all.front();
}

nlohmann::json parse_json(std::string_view text) {
  return nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
}

const nlohmann::json& json_field(const nlohmann::json& object, const char* name) {
  static const nlohmann::json missing;
  const auto found = object.find(name);
  return found == object.end() ? missing : *found;
}

std::string json_string(const nlohmann::json& object, const char* name) {
  const auto& value = json_field(object, name);
  return value.is_string() ? value.get<std::string>() : std::string();
}

}  // namespace postrider::aws
