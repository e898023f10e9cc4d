#pragma once
/// \file
/// Finds the keys that failed jobs block, and says how to release them.

#include <cstddef>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "cli/console.hpp"
#include "observe/blocked_work.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {

/// A role that may not read jobs finds nothing.
///
/// Cost: it reads the dead letters and the open jobs that have a key, and looks at the keys of up
/// to 10,000 of each that have failed. If one is blocked, or with `needs_due`, it also reads the
/// due jobs once. It never reads finished work.
[[nodiscard]] Result<observe::BlockedWork> read_blocked_work(Tables& tables,
                                                             bool needs_due = false);

struct BlockedView {
  std::size_t jobs = 3;  ///< how many of each blockage are named
  /// With it, their stored errors are quoted. Those can contain a payload, so no log may get them.
  Tables* errors = nullptr;
  std::string route = {};  ///< If it is set, other routes are left out.
};

/// Both are empty if nothing is blocked.
[[nodiscard]] std::string blocked_text(const observe::BlockedWork& work, const BlockedView& view,
                                       const Console& console);
[[nodiscard]] nlohmann::ordered_json blocked_json(const observe::BlockedWork& work,
                                                  const std::string& route = {});

}  // namespace postrider::cli
