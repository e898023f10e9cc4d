#include "features/relay/identity_claims.hpp"

#include <fmt/format.h>

#include "tables/store_identity.hpp"

namespace postrider::cli {

Result<bool> IdentityClaims::claim(const Session& session) {
  const auto& store = session.settings().store_name;
  auto tables = tables_of(session);
  const auto identity = POSTRIDER_TRY(read_store_identity(tables));
  auto holder = identity ? take(identity->id, store, {}) : store;
  if (identity && holder != store && !still_has(holder, identity->id))
    holder = take(identity->id, store, holder);
  if (holder != store) {
    return runtime::config_error(
        fmt::format("the stores {} and {} have the same identity. If one is a copy of the other, "
                    "run `postrider identity renew --store NAME` on the copy. If both names lead "
                    "to the same tables, remove one.",
                    holder, store));
  }
  return identity && identity->is_in_keys;
}

std::string IdentityClaims::take(const std::string& id, const std::string& store,
                                 const std::string& former) {
  const MutexLock lock(mutex_);
  if (find_) std::erase_if(holders_, [&](const auto& held) { return !find_(held.second); });
  auto& holder = holders_[id];
  if (holder.empty() || holder == former) holder = store;
  return holder;
}

/// The holder may be the copy, and have been given a new identity since.
bool IdentityClaims::still_has(const std::string& store, const std::string& id) const {
  if (!find_) return true;
  const auto session = find_(store);
  if (!session) return false;
  auto tables = tables_of(*session);
  const auto identity = read_store_identity(tables);
  return !identity || identity->value_or(StoreIdentity()).id == id;
}

}  // namespace postrider::cli
