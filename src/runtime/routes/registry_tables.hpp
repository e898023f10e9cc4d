#pragma once
/// \file
/// Keeps the registry of routes in a SQL database. It decides nothing.

#include <memory>
#include <string>

#include "engine/route_registry_store.hpp"
#include "runtime/session/session.hpp"
#include "tables/tables.hpp"

namespace postrider::runtime {

[[nodiscard]] Result<RouteRegistry> read_registry(Tables& tables);

/// Locks the partitions, and stores what `work` makes of the registry. `who` is for the audit log.
/// Requires: `tables` is a transaction.
[[nodiscard]] Result<void> change_registry(Tables& tables, const Operator& who,
                                           const engine::RouteRegistryStore::Work& work);

/// Ownership: borrows `session`.
[[nodiscard]] std::unique_ptr<engine::RouteRegistryStore> registry_store_of(const Session& session,
                                                                            std::string owner);

}  // namespace postrider::runtime
