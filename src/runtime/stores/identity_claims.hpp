#pragma once
/// \file
/// Keeps a process from serving the copy of a store.

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/mutex.hpp"
#include "runtime/session/identity_holder.hpp"

namespace postrider::runtime {

/// Thread safety: any thread.
class IdentityClaims {
 public:
  /// `find` returns the session of a store, or null if it has been removed. Without it, the stores
  /// are taken not to change.
  using Find = std::function<std::shared_ptr<const Session>(const std::string& store)>;
  explicit IdentityClaims(Find find = {}) : find_(std::move(find)) {}

  /// Reads and remembers a store's identity.
  Result<HeldIdentity> look_at(const Session& session);
  [[nodiscard]] bool has_seen(const std::string& store) const;

  /// Returns whether the identity is part of the store's keys. If it has no holder yet, this first
  /// calls `await_others`, which returns once every other store has been looked at or has failed.
  /// Errors: those of the database and of `await_others`, or `config_invalid` for a possible copy.
  [[nodiscard]] Result<bool> claim(const Session& session,
                                   const std::function<Result<void>()>& await_others);

 private:
  [[nodiscard]] IdentitiesByStore seen() const;
  [[nodiscard]] IdentitiesByStore rivals_of(const std::string& store, const HeldIdentity& own);

  const Find find_;
  mutable Mutex mutex_;
  IdentitiesByStore seen_ POSTRIDER_GUARDED_BY(mutex_);
};

}  // namespace postrider::runtime
