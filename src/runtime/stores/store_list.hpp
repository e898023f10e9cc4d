#pragma once
/// \file
/// Finds the stores of a configuration with [stores].

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/session/session.hpp"

namespace postrider::runtime {

struct StoreList {
  std::set<std::string> names;
  std::vector<std::string> skipped;  ///< one message for each row that is not a valid name
  std::optional<Error> failure;      ///< of the query; `names` then has only the listed stores
  /// It is not empty if the query has found no store, and the configuration does not allow that.
  std::string emptiness = {};
};

/// Returns the pool that the sessions of one URL share.
using PoolSource =
    std::function<std::shared_ptr<ConnectionPool>(const std::string& url, const PoolOptions&)>;

/// Requires: `all.has_many_stores()`. Blocking: a query takes up to `relay.store_timeout`.
[[nodiscard]] StoreList list_stores(const Session& all, const PoolSource& pools);

}  // namespace postrider::runtime
