#pragma once
/// \file
/// Daemons before `required_version` would overtake or purge owed events, so a store owes none
/// until it has shut them out. That completes its upgrade. See docs/internals/upgrades.md.

#include <string>
#include <string_view>
#include <vector>

#include "runtime/session/session.hpp"
#include "tables/tables.hpp"

namespace postrider::upgrade {

/// The oldest version whose daemons may use a store once its upgrade is complete.
inline constexpr std::string_view required_version = "0.5.0";

struct Progress {
  bool is_complete = true;
  std::vector<std::string> older_relays = {};  ///< They hold leases, so the upgrade waits for them.
};

/// Cost: one query once the upgrade is complete, and otherwise two.
[[nodiscard]] Result<Progress> read_progress(Tables& tables);

/// Completes the upgrade unless an older relay holds a lease, and returns whether it is complete.
/// Errors: `permission_denied` for a role that could not relay afterwards.
[[nodiscard]] Result<bool> complete(const runtime::Session& session, Deadline deadline);

}  // namespace postrider::upgrade
