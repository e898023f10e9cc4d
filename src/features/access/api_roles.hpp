#pragma once
/// \file
/// Keeps Postrider's tables from PUBLIC and from the roles of a data API, as which a hosted
/// PostgreSQL runs requests from the web. Migration 043 defines these roles.

#include <string>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "runtime/session/session.hpp"

namespace postrider::maintenance {

/// Returns an error for each such role that can use one of the tables.
[[nodiscard]] Result<std::vector<Finding>> find_open_tables(const runtime::Session& session);

/// Revokes what such a role has got on all tables of the schema at once, as after a restore, and
/// returns the roles. Privileges that were granted on single tables stay.
[[nodiscard]] Result<std::vector<std::string>> close_open_tables(const runtime::Session& session);

}  // namespace postrider::maintenance
