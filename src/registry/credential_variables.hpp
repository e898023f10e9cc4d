#pragma once
/// \file
/// The environment variables in which backends look for credentials that no setting names.

#include <set>
#include <string>
#include <string_view>

namespace postrider::registry {

/// Returns the variables from which the databases' client libraries take a password.
[[nodiscard]] std::set<std::string> database_password_variables();

/// Returns the variables that a backend reads because a setting has this value, which can be the
/// URL of a store or a broker, or a SASL mechanism.
[[nodiscard]] std::set<std::string> credential_variables(std::string_view value);

}  // namespace postrider::registry
