#pragma once
/// \file
/// The options of `migrate` that adopt and release a table of the application.

#include <functional>
#include <optional>

#include "cli/session.hpp"
#include "features/schema/commands.hpp"

namespace postrider::cli {

/// `migrate --adopt`. It calls `migrate_up` once the table is known to fit.
[[nodiscard]] ExitCode adopt_table(const MigrateOptions& options, const Session& session,
                                   const std::function<ExitCode()>& migrate_up, Console& console);

/// `migrate --release`.
[[nodiscard]] ExitCode release_table(const MigrateOptions& options, const Session& session,
                                     Console& console);

/// Refuses a rollback that would forget adopted tables, whose rows would then not be sent, or whose
/// triggers would fail.
[[nodiscard]] std::optional<ExitCode> check_nothing_adopted(const Session& session,
                                                            Console& console);

}  // namespace postrider::cli
