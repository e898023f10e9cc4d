#include "runtime/upgrade/upgrade.hpp"

#include <chrono>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "store/common/step_record.hpp"

namespace postrider::upgrade {
namespace {

std::int64_t required_number() {
  return store::version_number(required_version);
}

Result<bool> refuse_older_leases(Tables& tables) {
  POSTRIDER_TRY(tables.values<std::int64_t>("upgrade_lock_partitions"));
  if (!POSTRIDER_TRY(read_progress(tables)).older_relays.empty()) return false;
  POSTRIDER_TRY(tables.execute("upgrade_end_older_leases", {{":version", required_number()}}));
  POSTRIDER_TRY(tables.execute("upgrade_refuse_leases", {{":version", required_number()}}));
  return true;
}

Result<bool> refuse_older_daemons(Tables& tables) {
  if (!POSTRIDER_TRY(refuse_older_leases(tables))) return false;
  const auto record = fmt::format("create_stored_routes >={}", required_version);
  const Timestamp forever = POSTRIDER_TRY(tables.now()) + std::chrono::years(100);
  POSTRIDER_TRY(tables.execute("upgrade_refuse_starts", {{":name", record}}));
  POSTRIDER_TRY(tables.execute("upgrade_stop_purges",
                               {{":version", required_number()}, {":until", forever}}));
  return true;
}

}  // namespace

Result<Progress> read_progress(Tables& tables) {
  if (POSTRIDER_TRY(tables.first<std::int64_t>("upgrade_state")) >= required_number())
    return Progress();
  auto relays = POSTRIDER_TRY(
      tables.values<std::string>("upgrade_older_relays", {{":version", required_number()}}));
  return Progress{false, std::move(relays)};
}

Result<bool> complete(const runtime::Session& session, Deadline deadline) {
  Tables tables(session.backend().table_reader(), deadline.remaining());
  const auto progress = POSTRIDER_TRY(read_progress(tables));
  if (progress.is_complete || !progress.older_relays.empty()) return progress.is_complete;
  if (!POSTRIDER_TRY(tables.first<std::int64_t>("upgrade_granted"))) {
    return Error{ErrorCode::permission_denied, Disposition::stop,
                 "this role may not use the tables of routes. Run `postrider migrate --grants`.",
                 "upgrade", ""};
  }
  const auto database = session.backend().saga_store();
  auto done = transact(*database, deadline, refuse_older_daemons);
  if (done || done.error().code != ErrorCode::permission_denied) return done;
  // Every relay may change the leases. That is enough, because the schema guards owed events.
  return transact(*database, deadline, refuse_older_leases);
}

}  // namespace postrider::upgrade
