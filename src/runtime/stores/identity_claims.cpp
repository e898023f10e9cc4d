#include "runtime/stores/identity_claims.hpp"

namespace postrider::runtime {

Result<HeldIdentity> IdentityClaims::look_at(const Session& session) {
  auto held = POSTRIDER_TRY(read_held_identity(session));
  const MutexLock lock(mutex_);
  if (find_) std::erase_if(seen_, [&](const auto& entry) { return !find_(entry.first); });
  seen_[session.settings().store_name] = held;
  return held;
}

Result<bool> IdentityClaims::claim(const Session& session,
                                   const std::function<Result<void>()>& await_others) {
  const auto& store = session.settings().store_name;
  const auto own = POSTRIDER_TRY(look_at(session));
  if (own.identity.id.empty()) return false;
  if (own.holder.empty()) POSTRIDER_TRY(await_others());
  auto all = rivals_of(store, own);
  all[store] = own;
  if (const auto conflict = identity_conflict(store, all)) return config_error(*conflict);
  if (own.holder.empty()) {
    const auto held = hold_identity(session);
    if (!held && !is_table_unavailable(held.error())) return held.error();
  }
  return own.identity.is_in_keys;
}

IdentitiesByStore IdentityClaims::seen() const {
  const MutexLock lock(mutex_);
  return seen_;
}

/// They are read again, because one may have been given a new identity since.
IdentitiesByStore IdentityClaims::rivals_of(const std::string& store, const HeldIdentity& own) {
  IdentitiesByStore rivals;
  for (const auto& [name, earlier] : seen()) {
    if (name == store || earlier.identity.id != own.identity.id) continue;
    const auto session = find_ ? find_(name) : nullptr;
    const auto current = session ? look_at(*session) : Result<HeldIdentity>(earlier);
    rivals[name] = current ? *current : earlier;
  }
  return rivals;
}

bool IdentityClaims::has_seen(const std::string& store) const {
  const MutexLock lock(mutex_);
  return seen_.contains(store);
}

}  // namespace postrider::runtime
