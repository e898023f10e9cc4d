#include "config/secret_variables.hpp"

#include <algorithm>

#include "config/load.hpp"
#include "registry/credential_variables.hpp"
#include "registry/registry.hpp"

namespace postrider::config {
namespace {

/// Returns the part of `url` from the first to the last character that logs mask.
std::string_view secret_in_url(std::string_view url) {
  const auto shown = registry::displayed(url);
  const auto start = std::ranges::mismatch(url, shown).in1;
  const auto end =
      std::mismatch(url.rbegin(), std::make_reverse_iterator(start), shown.rbegin(), shown.rend());
  return {start, end.first.base()};
}

/// A shell replaces `$NAME` in a flag before the program starts, so only the value shows which
/// variable it was.
void add_variables_in_flag(const Key& key, std::string_view text, std::string_view secret,
                           const LoadRequest& request, std::set<std::string>& names) {
  const auto shown = key.secret ? std::string() : registry::displayed(text);
  for (const auto& name : request.variable_names) {
    const auto value = request.environment(name).value_or("");
    if (text.find(value) != std::string_view::npos && value.find(secret) != std::string::npos &&
        shown.find(value) == std::string::npos)
      names.insert(name);
  }
}

}  // namespace

void add_secret_variables(const Key& key, const std::string& text, const std::string& origin,
                          const LoadRequest& request, SecretVariables& found) {
  const auto add_credentials = [&](std::string_view value) {
    if (key.section == "receive" && !request.receiver) return;
    (key.section.starts_with("routes") ? found.of_relay : found.names)
        .merge(registry::credential_variables(value));
  };
  add_credentials(text);
  if (!key.expands) return;
  for (const auto& name : references_in(text, "${")) {
    found.names.insert(name);
    add_credentials(request.environment(name).value_or(""));
  }
  const auto secret = key.secret ? std::string_view(text) : secret_in_url(text);
  if (secret.empty()) return;
  if (std::ranges::count(request.variable_names, origin) > 0) found.names.insert(origin);
  if (origin.starts_with("--")) add_variables_in_flag(key, text, secret, request, found.names);
}

bool have_same_secret(std::string_view url, std::string_view other_url) {
  const auto secret = secret_in_url(url);
  return !secret.empty() && secret == secret_in_url(other_url);
}

}  // namespace postrider::config
