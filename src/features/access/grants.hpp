#pragma once
/// \file
/// Compares the rights that our roles hold in a database with those of roles.hpp, and sets them.

#include <memory>
#include <string>
#include <vector>

#include <postrider/diagnosis.hpp>

#include "tables/tables.hpp"

namespace postrider::maintenance {

struct GrantPlan {
  std::vector<std::string> roles;
  std::vector<Finding> findings;  ///< too little is an error, too much a warning
  /// Make the roles and give them exactly their rights on our tables. What PUBLIC holds, and what
  /// reaches beyond our tables, is only reported: an application may rely on it.
  std::vector<std::string> statements;
};

/// Reads the catalog and changes nothing. Roles are called `role_prefix` + "writer" and so on.
///
/// Errors: `unsupported` on SQLite; `config_invalid` for a prefix that is no identifier, and before
///   the first migration; those of the database.
Result<GrantPlan> plan_grants(Database& database, const SchemaNames& names,
                              const std::string& role_prefix, Deadline deadline);

/// One transaction on PostgreSQL. On MariaDB each statement commits; plan again after a failure.
///
/// Ownership: takes the connection, which remembers statements that do not outlive `plan`.
Result<void> apply_grants(std::unique_ptr<Database> database, const GrantPlan& plan,
                          Deadline deadline);

}  // namespace postrider::maintenance
