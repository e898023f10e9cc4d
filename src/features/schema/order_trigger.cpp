#include "features/schema/order_trigger.hpp"

#include "store/common/schema_change.hpp"

namespace postrider::maintenance {

Result<std::optional<Finding>> find_missing_order_trigger(const runtime::Session& session) {
  auto tables = runtime::tables_of(session);
  if (tables.dialect() != SqlDialect::mariadb ||
      POSTRIDER_TRY(tables.first<std::int64_t>("order_trigger_is_missing")) == 0) {
    return std::optional<Finding>();
  }
  return std::optional(Finding{
      "plain_sql_unordered", FindingSeverity::warning, "outbox_events",
      "the trigger that locks an event's aggregate is missing, or is not visible to this user.",
      "Without it, events that are inserted with plain SQL have no order. The clients keep it.",
      "Run `postrider migrate` as a user who may create triggers, which with a binary log needs "
      "log_bin_trust_function_creators = 1. Otherwise, update the aggregate's own row before you "
      "insert its event."});
}

Result<std::optional<Finding>> add_order_trigger(const runtime::Session& session) {
  const auto missing = POSTRIDER_TRY(find_missing_order_trigger(session));
  if (!missing) return missing;
  const auto created = store::retry_schema_change([&] {
    return runtime::transact(session, [](Tables& tables) -> Result<void> {
      POSTRIDER_TRY(tables.limit_lock_wait());
      POSTRIDER_TRY(tables.execute("order_trigger_try"));
      POSTRIDER_TRY(tables.execute("order_trigger_create"));
      return {};
    });
  });
  // Another migration may have been faster.
  return created ? std::optional<Finding>() : find_missing_order_trigger(session);
}

}  // namespace postrider::maintenance
