#include "base/url.hpp"

#include <charconv>

#include "base/text.hpp"

namespace postrider {

std::optional<HostAndPort> split_host_and_port(std::string_view text) {
  HostAndPort parts;
  parts.bracketed = text.starts_with('[');
  if (parts.bracketed) {
    if (text.find(']') == std::string_view::npos) return std::nullopt;
    parts.host = take_until(text, "]").substr(1);
  } else {
    parts.host = text.substr(0, text.find(':'));
    text.remove_prefix(parts.host.size());
  }
  if (text.empty()) return parts;
  std::uint16_t port = 0;
  const auto* const end = text.data() + text.size();
  if (text.front() != ':' || std::from_chars(text.data() + 1, end, port).ptr != end || port == 0)
    return std::nullopt;
  parts.port = port;
  return parts;
}

std::vector<QueryParameter> query_parameters(std::string_view query) {
  std::vector<QueryParameter> parameters;
  while (!query.empty()) {
    const auto text = take_until(query, "&");
    if (text.empty()) continue;
    auto value = text;
    const auto name = take_until(value, "=");
    parameters.push_back({text, name, name == text ? std::nullopt : std::optional(value)});
  }
  return parameters;
}

}  // namespace postrider
