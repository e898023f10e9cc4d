#pragma once
/// \file
/// Finds the environment variables that supply a process's secrets. Handlers do not inherit them.

#include <set>
#include <string>
#include <string_view>

#include "config/keys.hpp"

namespace postrider::config {

struct LoadRequest;

/// The variables need not be set.
struct SecretVariables {
  std::set<std::string> names;
  /// The credentials that destinations look for. They count only in a process that runs a relay.
  std::set<std::string> of_relay;
};

/// Adds the variables behind one string of a setting, in which `${NAME}` is not yet replaced.
void add_secret_variables(const Key& key, const std::string& text, const std::string& origin,
                          const LoadRequest& request, SecretVariables& found);

/// Whether both URLs have a password or token, and it is the same.
[[nodiscard]] bool have_same_secret(std::string_view url, std::string_view other_url);

}  // namespace postrider::config
