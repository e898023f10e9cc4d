#include "cli/api_endpoints.hpp"

#include <algorithm>

#include "admin/http.hpp"
#include "cli/command_tree.hpp"

namespace postrider::cli {

const std::vector<Endpoint>& api_endpoints() {
  static const auto all = CommandTree().endpoints;
  return all;
}

const Endpoint* find_endpoint(std::string_view path) {
  const auto segments = admin::split(path, '/');
  const auto fits = [](const std::string& pattern, const std::string& segment) {
    return pattern.starts_with('{') ? !segment.empty() : pattern == segment;
  };
  const auto variables = [](const Endpoint& endpoint) {
    return std::ranges::count(endpoint.path, '{');
  };
  const Endpoint* best = nullptr;
  for (const auto& endpoint : api_endpoints()) {
    if (!std::ranges::equal(admin::split(endpoint.path, '/'), segments, fits)) continue;
    if (best == nullptr || variables(endpoint) < variables(*best)) best = &endpoint;
  }
  return best;
}

std::string option_name(std::string parameter) {
  std::ranges::replace(parameter, '_', '-');
  return parameter;
}

const OptionHelp& help_of(const Endpoint& endpoint, const std::string& parameter) {
  return command_help().at(endpoint.command).options.at(option_name(parameter));
}

}  // namespace postrider::cli
