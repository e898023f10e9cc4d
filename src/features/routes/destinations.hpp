#pragma once
/// \file
/// From the settings of a route to its destination's options and address.

#include <string>

#include "config/load.hpp"
#include "registry/registry.hpp"

namespace postrider::cli {

/// Errors: `invalid_argument`, which suggests a similar name.
[[nodiscard]] Result<const config::RouteSettings*> find_route(const config::Settings& settings,
                                                              const std::string& name);

[[nodiscard]] registry::DestinationOptions options_of(const config::RouteSettings& settings);

/// Returns the address of a route as every viewer may see it. References such as `${NAME}` stay as
/// they were written, because any part of their values may be a secret. `settings` must be an
/// element of `loaded.settings.routes`.
[[nodiscard]] std::string shown_address(const config::Loaded& loaded,
                                        const config::RouteSettings& settings,
                                        const registry::Destination& found);

}  // namespace postrider::cli
