#pragma once
/// \file
/// Runs a command on each store of the configuration.

#include <atomic>
#include <functional>
#include <vector>

#include "cli/session.hpp"

namespace postrider::cli {

struct EveryStore {
  Needs needs = Needs::store;
  bool json = false;  ///< The work prints one JSON document.
  /// Stores with the same identity get the exit code 1, and so does a query that finds no store.
  bool checks_list = false;
  std::vector<config::Override> overrides = {};
  /// If the work sets this, the results go to standard error.
  const std::atomic<bool>* output_is_taken = nullptr;
  bool keeps_session = false;  ///< The work holds a connection that cannot take turns.
};

using StoreWork = std::function<CommandResult(const Session& session, Console& console)>;

/// With one store, this only opens it and calls `work`. With many, it calls `work` on several
/// threads, reports progress, prints the results by name, and returns the highest exit code.
[[nodiscard]] CommandResult for_every_store(const DatabaseOptions& database, const EveryStore& how,
                                            Console& console, const StoreWork& work);
/// The same for a session that is loaded, but not open.
[[nodiscard]] CommandResult for_every_store(Session& session, const EveryStore& how,
                                            Console& console, const StoreWork& work);

/// Returns `work` behind `Session::check_usable`.
[[nodiscard]] StoreWork if_usable(StoreWork work);

}  // namespace postrider::cli
