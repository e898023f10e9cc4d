#pragma once

#include <string>

#include "config/settings.hpp"

namespace postrider::cli {

/// Errors: `invalid_argument`, which suggests a similar name.
[[nodiscard]] Result<const config::RouteSettings*> find_route(const config::Settings& settings,
                                                              const std::string& name);

}  // namespace postrider::cli
