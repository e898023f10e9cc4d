#pragma once
/// \file
/// The options of `migrate` that adopt and release a table of the application.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/session.hpp"

namespace postrider::cli {

struct AdoptOptions {
  bool print = false;
  std::optional<std::string> adopt;
  bool with_rows = false;
  bool without_rows = false;
  std::vector<std::string> map;  ///< FIELD=COLUMN pairs for `adopt`
  bool delete_rows = false;
  std::optional<std::string> release;
  std::string since;
  std::string renamed_from;
  bool dry_run = false;
  bool yes = false;
  std::string reason;
  std::string operator_name;
};

/// `migrate --adopt`. It calls `migrate_up` once the table is known to fit.
[[nodiscard]] CommandResult adopt_table(const AdoptOptions& options, const Session& session,
                                        const std::function<CommandResult()>& migrate_up,
                                        Console& console);

/// `migrate --release`.
[[nodiscard]] CommandResult release_table(const AdoptOptions& options, const Session& session,
                                          Console& console);

/// Refuses a rollback that would forget adopted tables, whose rows would then not be sent, or whose
/// triggers would fail.
[[nodiscard]] Result<void> check_nothing_adopted(const Session& session);

}  // namespace postrider::cli
