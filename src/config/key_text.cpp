// How the names, values and ranges of keys are written in messages and documents.

#include <algorithm>
#include <cctype>
#include <type_traits>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "config/duration.hpp"
#include "config/keys.hpp"
#include "registry/registry.hpp"

namespace postrider::config {
namespace {

using builders::in_quotes;

/// What may be read by others: a reference, and the name of a header.
std::string masked(const std::string& text) {
  if (text.find("${") != std::string::npos) return text;
  const auto colon = text.find(':');
  const auto name = colon == std::string::npos ? std::string() : text.substr(0, colon) + ": ";
  return name + std::string(secret_mask);
}

std::string masked_url(const std::string& text) {
  if (text.find("${") != std::string::npos) return text;
  const auto url = text.find('=') < text.find(':') ? text.find('=') + 1 : 0;
  return text.substr(0, url) + registry::redacted(text.substr(url));
}

std::string variable_for(const std::string& dotted_name) {
  auto name = "POSTRIDER_" + dotted_name;
  std::transform(name.begin(), name.end(), name.begin(), [](unsigned char c) {
    return c == '.' ? '_' : static_cast<char>(std::toupper(c));
  });
  return name;
}

}  // namespace

std::string full_name(const Key& key) {
  return key.section.empty() ? key.name : key.section + "." + key.name;
}

std::string environment_name(const Key& key) {
  if (key.section.starts_with("routes") || key.section == "schedules") return {};
  return variable_for(full_name(key));
}

std::string route_environment_name(const Key& key) {
  constexpr std::string_view routes = "routes";
  if (!key.section.starts_with(routes) || key.route_kind == RouteKind::job) return {};
  if (key.section == routes && (key.name == "to" || key.name == "job")) return {};
  return variable_for("route" + full_name(key).substr(routes.size()));
}

std::string value_text(const Key& key, const Checked& value) {
  if (key.secret && key.type == KeyType::text) {
    const auto& text = std::get<std::string>(value);
    return in_quotes(text.find("${") == std::string::npos ? secret_mask : text);
  }
  if (key.secret) {
    auto texts = std::get<std::vector<std::string>>(value);
    std::transform(texts.begin(), texts.end(), texts.begin(),
                   key.name == "urls" ? masked_url : masked);
    return builders::shown(texts);
  }
  const auto* const count = std::get_if<std::int64_t>(&value);
  if (key.type == KeyType::retention && *count == 0) return in_quotes("off");
  if (key.type == KeyType::duration || key.type == KeyType::retention) {
    return builders::shown(milliseconds(*count));
  }
  return std::visit(
      [](const auto& held) {
        if constexpr (std::is_same_v<decltype(held), const std::int64_t&>) {
          return std::to_string(held);
        } else {
          return builders::shown(held);
        }
      },
      value);
}

std::string range_text(const Key& key) {
  const auto duration = [](std::int64_t count) { return duration_text(milliseconds(count)); };
  switch (key.type) {
    case KeyType::text:
      return fmt::format("a string of {} to {} bytes{}", key.least, key.most,
                         key.identifier ? " of a-z, 0-9 and _" : "");
    case KeyType::integer:
      return fmt::format("a whole number from {} to {}", key.least, key.most);
    case KeyType::duration:
      return fmt::format("a duration from {} to {}", duration(key.least), duration(key.most));
    case KeyType::retention:
      return fmt::format("a duration from {} to {}, or off", duration(key.least),
                         duration(key.most));
    case KeyType::boolean:
      return "true or false";
    case KeyType::choice:
      return fmt::format("one of {}", fmt::join(key.choices, ", "));
    case KeyType::texts:
      return fmt::format("a list of {} to {} strings", key.least, key.most);
    case KeyType::durations:
      return fmt::format("a list of {} to {} durations from 1ms to 30d", key.least, key.most);
  }
  return {};
}

}  // namespace postrider::config
