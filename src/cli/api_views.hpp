#pragma once
/// \file
/// The two documents of the admin API that no command prints.

#include <string>

#include "admin/token.hpp"
#include "config/settings.hpp"
#include "observe/sampler.hpp"

namespace postrider::cli {

/// OpenAPI 3.0, from the table of endpoints and the help of their commands.
[[nodiscard]] std::string openapi_json();

/// What the dashboard polls.
[[nodiscard]] std::string overview_json(const observe::Sampler::Snapshot& snapshot,
                                        const observe::Health& health,
                                        const config::Settings& settings,
                                        const admin::Principal& principal);

}  // namespace postrider::cli
