#pragma once
/// \file
/// The check of its own privileges with which a daemon starts.

#include <string_view>

#include "runtime/session/session.hpp"

namespace postrider::runtime {

/// Compares the user's privileges on tables with those of `role`, which is one of `role_names`. A
/// privilege on some columns counts for the table. MySQL and MariaDB do not tell about DELETE.
///
/// Errors: `permission_denied`, with what is missing and the command that grants it.
/// Cost: one statement on the catalog, and none on SQLite.
[[nodiscard]] Result<void> check_privileges(const Session& session, std::string_view role,
                                            Deadline deadline);

}  // namespace postrider::runtime
