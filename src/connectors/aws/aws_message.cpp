#include "connectors/aws/aws_message.hpp"

#include <algorithm>
#include <iterator>
#include <optional>

#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/http_fields.hpp"
#include "connectors/aws/aws_wire.hpp"

namespace postrider::aws {
namespace {

constexpr std::size_t max_attributes = 10;
constexpr std::size_t max_attribute_name_bytes = 256;
constexpr std::string_view data_type = "String";
constexpr std::string_view encoding_attribute = "postrider-encoding";
constexpr std::string_view overflow_attribute = "postrider-headers";

bool is_attribute_name(std::string_view name) {
  const auto is_allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
  };
  if (name.empty() || name.size() > max_attribute_name_bytes ||
      !std::ranges::all_of(name, is_allowed)) {
    return false;
  }
  const auto dot = name.find('.');
  if (dot == name.npos) return name != encoding_attribute && name != overflow_attribute;
  const auto prefix = lower_case(name.substr(0, dot));
  return dot > 0 && !name.ends_with('.') && name.find("..") == name.npos && prefix != "aws" &&
         prefix != "amazon";
}

Content encode_body(std::string_view body) {
  if (is_allowed_text(body)) return {std::string(body), {}};
  Content content{body.empty() ? std::string("null") : encode_base64(body), {}};
  content.attributes.emplace_back(encoding_attribute, body.empty() ? "empty" : "base64");
  return content;
}

void decode_body(std::string& body, Headers& attributes) {
  const auto encoding = attributes.find(encoding_attribute);
  if (encoding == attributes.end()) return;
  std::optional<std::string> decoded;
  if (encoding->second == "empty") decoded.emplace();
  if (encoding->second == "base64") decoded = decode_base64(body);
  if (!decoded) return;
  body = std::move(*decoded);
  attributes.erase(encoding);
}

}  // namespace

std::size_t Content::bytes() const noexcept {
  auto sum = body.size();
  for (const auto& [name, value] : attributes)
    sum += name.size() + data_type.size() + value.size();
  return sum;
}

Content encode_content(std::string_view body, Attributes headers) {
  auto content = encode_body(body);
  const auto fits = [](const Attributes::value_type& header) {
    return is_attribute_name(header.first) && is_allowed_text(header.second);
  };
  if (content.attributes.size() + headers.size() <= max_attributes &&
      std::ranges::all_of(headers, fits)) {
    std::ranges::move(content.attributes, std::back_inserter(headers));
    content.attributes = std::move(headers);
    return content;
  }
  auto overflow = nlohmann::json::object();
  for (auto& header : headers) {
    if (content.attributes.size() + 1 < max_attributes && fits(header)) {
      content.attributes.push_back(std::move(header));
    } else {
      overflow[header.first] = header.second;
    }
  }
  content.attributes.emplace_back(
      overflow_attribute,
      overflow.dump(-1, ' ', /*ensure_ascii=*/true, nlohmann::json::error_handler_t::replace));
  return content;
}

void decode_content(std::string& body, Headers& attributes) {
  decode_body(body, attributes);
  const auto packed = attributes.find(overflow_attribute);
  if (packed == attributes.end()) return;
  const auto overflow = parse_json(packed->second);
  if (!overflow.is_object()) return;
  attributes.erase(packed);
  for (const auto& header : overflow.items()) {
    if (header.value().is_string()) {
      attributes.emplace(header.key(), header.value().get<std::string>());
    }
  }
}

}  // namespace postrider::aws
