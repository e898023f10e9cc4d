#include "cli/json_text.hpp"

#include <nlohmann/json.hpp>

#include "cli/table.hpp"
#include "observe/log.hpp"

namespace postrider::cli {

using Json = nlohmann::ordered_json;

std::string printed(const Json& document) {
  return harmless_json(document.dump(2, ' ', false, Json::error_handler_t::replace)) + "\n";
}

std::string text_or_json(bool json, std::string text, Json fields) {
  if (!json) return text;
  if (text.ends_with('\n')) text.pop_back();
  fields["message"] = std::move(text);
  return printed(fields);
}

Json json_if(const std::optional<Timestamp>& time) {
  return time ? Json(observe::time_text(*time)) : Json(nullptr);
}

std::string text_if(const std::optional<Timestamp>& time) {
  return time ? observe::time_text(*time) : "";
}

}  // namespace postrider::cli
