#include "runtime/session/identity_holder.hpp"

#include <fmt/format.h>

#include "config/stores.hpp"

namespace postrider::runtime {

Result<HeldIdentity> read_held_identity(const Session& session) {
  auto tables = tables_of(session);
  const auto identity = POSTRIDER_TRY(read_store_identity(tables));
  if (!identity) return HeldIdentity();
  const auto row = tables.first<std::string>("identity_holder", {{":id", identity->id}});
  if (!row && !is_table_unavailable(row.error())) return row.error();
  const auto holder = row ? row->value_or("") : "";
  return HeldIdentity{*identity, config::store_name_fault(holder) ? "" : holder};
}

Result<void> hold_identity(Tables& tables, const std::string& store) {
  const auto identity = POSTRIDER_TRY(read_store_identity(tables));
  if (!identity) return {};
  POSTRIDER_TRY(tables.execute("identity_holder_set", {{":id", identity->id}, {":name", store}}));
  return {};
}

Result<void> hold_identity(const Session& session) {
  return transact(*session.backend().database(), session.deadline(), [&](Tables& tables) {
    return hold_identity(tables, session.settings().store_name);
  });
}

// Such stores usually share participants, and those of 0.4.0 need the suffix to tell them apart.
Result<void> join_many_stores(const Session& session) {
  return transact(
      *session.backend().database(), session.deadline(), [&](Tables& tables) -> Result<void> {
        POSTRIDER_TRY(hold_identity(tables, session.settings().store_name));
        return tables.execute_queued("identity_set_plain_steps", {{":plain", std::int64_t{0}}});
      });
}

std::optional<std::string> identity_conflict(const std::string& store,
                                             const IdentitiesByStore& all) {
  const auto& own = all.at(store);
  if (own.identity.id.empty()) return std::nullopt;
  if (!own.holder.empty() && own.holder != store) {
    return fmt::format(
        "{0} has the same identity as the store {1}, so it is not served. If it is a copy, run "
        "`postrider identity renew --store {0}`. If it replaces {1}, run `postrider identity claim "
        "--store {0}`. If both names lead to the same tables, remove {0}.",
        store, own.holder);
  }
  for (const auto& [name, other] : all) {
    if (name == store || other.identity.id != own.identity.id) continue;
    if (own.holder == store && other.holder != name) continue;
    return fmt::format(
        "{} has the same identity as the store {}, so it is not served. Run `postrider identity "
        "renew --store NAME` on the one that is a copy. If both names lead to the same tables, "
        "remove one.",
        store, name);
  }
  return std::nullopt;
}

Result<void> check_chosen_store(const Session& session) {
  const auto& store = session.settings().store_name;
  if (store.empty() || session.settings().pool.serves_many_stores) return {};
  const auto held = read_held_identity(session);
  if (!held) return {};
  const auto conflict = identity_conflict(store, {{store, *held}});
  if (!conflict) return {};
  return config_error(
      fmt::format("{} But first check with `postrider config show --store {}` that no variable or "
                  "flag overrides its store, schema or prefix.",
                  *conflict, store));
}

}  // namespace postrider::runtime
