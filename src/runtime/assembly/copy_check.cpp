#include "runtime/assembly/copy_check.hpp"

#include <string>

#include "base/urgent_scope.hpp"
#include "runtime/session/identity_holder.hpp"
#include "tables/table_check.hpp"

namespace postrider::runtime {

observe::WorkCheck copy_check(const Session& session) {
  if (!session.settings().pool.serves_many_stores) return {};
  return [&session, accepted_id = std::string()]() mutable -> Result<void> {
    const UrgentScope urgent;  // It must not wait behind the background work of all stores.
    auto tables = tables_of(session);
    const auto identity = POSTRIDER_TRY(read_store_identity(tables));
    if (identity && identity->id == accepted_id) return {};
    const auto& name = session.settings().store_name;
    const auto held = POSTRIDER_TRY(read_held_identity(session));
    if (const auto conflict = identity_conflict(name, {{name, held}}))
      return config_error(*conflict);
    POSTRIDER_TRY(check_tables_may_run(tables));
    accepted_id = held.identity.id;
    return {};
  };
}

}  // namespace postrider::runtime
