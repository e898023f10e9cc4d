#include "config/unknown_key.hpp"

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "config/keys.hpp"
#include "config/suggestion.hpp"

namespace postrider::config {
namespace {

// The nearest name in the same table, then the same name in another one.
std::string key_advice(const Entry& entry) {
  std::vector<std::string> names;
  for (const auto& key : all_keys()) {
    if (key.section == entry.section) names.push_back(key.name);
    const auto dot = key.section.rfind('.');
    if (entry.section.empty() && dot == std::string::npos) names.push_back(key.section);
  }
  std::erase(names, "");
  if (const auto near = nearest(entry.name, names)) return fmt::format("Did you mean {}?", *near);
  for (const auto& key : all_keys()) {
    if (key.name == entry.name && !key.section.empty()) {
      const bool many = key.section == "routes" || key.section == "schedules";
      return fmt::format("Move it below {}.",
                         many ? "[[" + key.section + "]]" : "[" + key.section + "]");
    }
  }
  return "Remove it. `postrider config show` then lists the keys.";
}

}  // namespace

std::string unknown_key(const Entry& entry) {
  const auto name = entry.section.empty() ? entry.name : entry.section + "." + entry.name;
  if (name == "routes" || name == "schedules") {
    return fmt::format("{} must be an array of tables. Write [[{}]] above each entry.", name, name);
  }
  if (is_section(name)) {
    return fmt::format("{} is a table. Write [{}] above its keys.", name, name);
  }
  return fmt::format("{} is unknown. {}", clean_text(name, 255), key_advice(entry));
}

}  // namespace postrider::config
