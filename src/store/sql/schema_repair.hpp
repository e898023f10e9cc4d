#pragma once
/// \file
/// Restores what the migrations have made, after a restore or a copy has left it out.

#include <string>

#include "store/sql/connection.hpp"

namespace postrider::store {

/// Returns a script with its placeholders, which is empty if nothing needs a repair or if the role
/// may not look. Requires: the connection is ready. Cost: one statement.
[[nodiscard]] Result<std::string> repair_script(Connection& connection);

}  // namespace postrider::store
