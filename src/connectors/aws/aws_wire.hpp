#pragma once
/// \file
/// The two protocols of the services. SQS takes and returns JSON. SNS and STS take a form and
/// return XML.

#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/text.hpp"

namespace postrider::aws {

inline constexpr std::string_view form_header = "Content-Type: application/x-www-form-urlencoded";

/// Appends NAME=VALUE to a form, after an ampersand unless the form is empty.
void append_form_field(std::string& form, std::string_view name, std::string_view value);

using postrider::append_json_string;

/// Whether `text` is not empty and has only characters that SQS and SNS accept: those of XML 1.0.
[[nodiscard]] bool is_allowed_text(std::string_view text) noexcept;

/// The contents of all elements `name`, not unescaped. This suffices for the services' responses,
/// whose elements of interest have no attributes and do not nest in themselves.
[[nodiscard]] std::vector<std::string_view> xml_elements(std::string_view xml,
                                                         std::string_view name);
/// The content of the first such element. It is empty if there is none.
[[nodiscard]] std::string_view xml_element(std::string_view xml, std::string_view name);

/// Returns a discarded value, in which no field is found, if `text` is not JSON.
[[nodiscard]] nlohmann::json parse_json(std::string_view text);
/// Returns null if `object` is no object or has no such field.
[[nodiscard]] const nlohmann::json& json_field(const nlohmann::json& object, const char* name);
/// Returns an empty string if the field is missing or is no string.
[[nodiscard]] std::string json_string(const nlohmann::json& object, const char* name);

}  // namespace postrider::aws
