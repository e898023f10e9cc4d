#pragma once
/// \file
/// Keeps a relay from serving two stores with one identity. The first to claim it keeps it, so that
/// a new copy cannot stop its original.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "base/mutex.hpp"
#include "cli/session.hpp"

namespace postrider::cli {

/// Thread safety: any thread.
class IdentityClaims {
 public:
  /// `find` returns the session of a store, or null if it has been removed. Without it, a claim
  /// never ends.
  using Find = std::function<std::shared_ptr<const Session>(const std::string& store)>;
  explicit IdentityClaims(Find find = {}) : find_(std::move(find)) {}

  /// Returns whether the identity is part of the store's keys.
  /// Errors: those of the database, or `config_invalid` if another store has the identity.
  [[nodiscard]] Result<bool> claim(const Session& session);

 private:
  /// Gives `id` to `store` if it is free or belongs to `former`. Returns its holder.
  std::string take(const std::string& id, const std::string& store, const std::string& former);
  [[nodiscard]] bool still_has(const std::string& store, const std::string& id) const;

  const Find find_;
  Mutex mutex_;
  std::map<std::string, std::string> holders_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::cli
