#include "config/warnings.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "base/utf8.hpp"
#include "config/suggestion.hpp"
#include "config/typed_text.hpp"

namespace postrider::config {
namespace {

constexpr std::string_view variable_prefix = "POSTRIDER_";

bool has_any_of(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](auto part) { return text.find(part) != text.npos; });
}

struct Misspelling {
  bool is_certain = false;
  std::string_view correction;
};

/// .NET names a type together with its assembly, as in "Shop.OrderPlaced, Shop.Contracts".
bool may_name_assembly(std::string_view pattern) {
  const auto comma = pattern.find(',');
  if (comma == std::string_view::npos || pattern.find('.') > comma) return false;
  const auto assembly = trimmed(pattern.substr(comma + 1));
  return !assembly.empty() && assembly.front() >= 'A' && assembly.front() <= 'Z';
}

std::optional<Misspelling> misspelling_of(std::string_view pattern) {
  constexpr std::string_view no_break_space = "\xC2\xA0";
  constexpr std::string_view zero_width_space = "\xE2\x80\x8B";
  if (trimmed(pattern) != pattern || first_control(pattern) ||
      has_any_of(pattern, {no_break_space, zero_width_space, utf8_byte_order_mark})) {
    return Misspelling{true, "Remove the spaces or invisible characters."};
  }
  if (has_any_of(pattern, {",", ";", "|", " "})) {
    return Misspelling{
        has_any_of(pattern, {",", ";", "|"}) && !may_name_assembly(pattern),
        R"(Give each pattern as a string of its own: ["order.placed", "order.paid"].)"};
  }
  const auto dotted = fmt::format(".{}.", pattern);
  const bool is_wildcard =
      has_any_of(dotted, {".#.", ".>.", ".+.", ".%.", ".?.", ".^", "$.", "/#."}) ||
      has_any_of(pattern, {".{", ".[", ".("}) || pattern.ends_with('.');
  if (!is_wildcard && !has_any_of(dotted, {"..", "%", "?", "/#"})) return std::nullopt;
  return Misspelling{is_wildcard,
                     "The only wildcards are order.* for a prefix and * for all events."};
}

/// Kubernetes describes each service to every pod, and a service's name may begin with "postrider".
bool is_service_link(const std::string& name, const Environment& environment) {
  if (has_any_of(name, {"_SERVICE_HOST", "_SERVICE_PORT"})) return true;
  if (has_any_of(name, {"_PORT_"})) return has_any_of(name, {"_TCP", "_UDP", "_SCTP"});
  return name.ends_with("_PORT") &&
         has_any_of(environment(name).value_or(""), {"tcp://", "udp://", "sctp://"});
}

std::string variable_advice(std::string_view name, const std::vector<std::string>& known) {
  // The common prefix would make every name look similar.
  std::vector<std::string> endings;
  for (const auto& each : known) {
    if (each.starts_with(variable_prefix)) endings.push_back(each.substr(variable_prefix.size()));
  }
  name.remove_prefix(variable_prefix.size());
  const auto of_route = [](std::string_view ending) { return ending.starts_with("ROUTE_"); };
  if (of_route(name) && std::ranges::none_of(endings, of_route)) {
    return "POSTRIDER_ROUTE_ variables apply only to the route of POSTRIDER_TO or --to.";
  }
  auto near = nearest(name, endings);
  if (!near) {
    const auto in_table = std::ranges::find_if(endings, [&](const std::string& ending) {
      return ending.ends_with(fmt::format("_{}", name));
    });
    if (in_table != endings.end()) near = *in_table;
  }
  return near ? fmt::format("Did you mean {}{}?", variable_prefix, *near)
              : "Remove it. `postrider config show` lists the settings.";
}

}  // namespace

std::optional<Finding> check_pattern_spelling(const std::string& subject,
                                              std::string_view pattern) {
  const auto found = misspelling_of(pattern);
  if (!found) return std::nullopt;
  return Finding{"pattern_misspelt",
                 found->is_certain ? FindingSeverity::error : FindingSeverity::warning,
                 subject,
                 fmt::format("the event pattern '{}' is compared literally, so it probably matches "
                             "no event.",
                             clean_text(pattern, 255)),
                 "Events that another route matches are marked as routed and never reach this one.",
                 std::string(found->correction)};
}

std::optional<std::string> url_placeholder_fault(std::string_view url) {
  if (!has_any_of(url, {"{type}", "{aggregate_type}", "{aggregate_id}", "{header:"})) {
    return std::nullopt;
  }
  return "placeholders such as {type} are not replaced in the URL of a destination. Write one "
         "route for each destination, or put the placeholder into the topic, subject, stream or "
         "routing_key.";
}

std::optional<std::string> sqlite_path_fault(std::string_view url) {
  constexpr std::string_view prefix = "sqlite:///";
  if (!url.starts_with(prefix) || url.substr(prefix.size()).starts_with('/')) return std::nullopt;
  const std::string path(url.substr(prefix.size()));
  std::error_code unreadable;
  if (std::filesystem::exists("/" + path, unreadable)) return std::nullopt;
  if (path.find('/') != std::string::npos && !std::filesystem::exists(path, unreadable)) {
    return std::nullopt;
  }
  return fmt::format(
      "{0} means the absolute path /{1}, which does not exist. Write sqlite:{1} for the relative "
      "path, or sqlite:/{1}.",
      url, path);
}

std::vector<Finding> check_variable_names(const std::vector<std::string>& names,
                                          const std::vector<std::string>& known,
                                          const Environment& environment) {
  std::vector<Finding> findings;
  // In a job's handler, the worker has chosen all of these variables.
  if (environment("POSTRIDER_DELIVERY_ID") || environment("POSTRIDER_DISPATCH_ID") ||
      environment("POSTRIDER_STDIO"))
    return findings;
  for (const auto& name : names) {
    if (!name.starts_with(variable_prefix) || name.starts_with("POSTRIDER_TEST_") ||
        std::ranges::count(known, name) > 0 || is_service_link(name, environment)) {
      continue;
    }
    findings.push_back({"variable_unknown", FindingSeverity::warning, clean_text(name, 255),
                        "Postrider does not use this environment variable.", "It has no effect.",
                        variable_advice(name, known)});
  }
  return findings;
}

}  // namespace postrider::config
