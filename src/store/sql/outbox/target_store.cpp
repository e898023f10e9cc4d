#include <algorithm>
#include <utility>

#include <postrider/target_store.hpp>

#include "store/sql/audit.hpp"

namespace postrider::store {
namespace {

TargetRecord read_target(const Query& row, Timestamp now) {
  return {.destination = row.text(0),
          .target = row.text(1),
          .state = parse_target_state(row.text(2)).value_or(TargetState::dead),
          .reason = row.text(3),
          .event_id = row.text(4),
          .moved_to = row.text(5),
          .remaining = std::chrono::ceil<milliseconds>(row.time(6).value_or(now) - now),
          .since = row.time(7).value_or(now)};
}

AnyQuery about_target(Connection& connection, std::string_view statement,
                      const std::string& destination, const std::string& target) {
  auto row = connection.named(statement);
  row.bind(":destination", destination).bind(":target", target);
  return row;
}

Result<void> save_target(Connection& connection, const TargetRecord& record, Timestamp now,
                         Timestamp throttled_until) {
  auto row = about_target(connection, "targets_put", record.destination, record.target);
  row.bind(":state", to_string(record.state)).bind(":reason", record.reason);
  row.bind(":event_id", record.event_id).bind(":moved_to", record.moved_to);
  if (record.state == TargetState::throttled) row.bind(":throttled_until", throttled_until);
  return row.bind(":since", now).run();
}

/// A single statement needs no transaction, and `find` runs before messages are sent.
template <class Bind>
Result<std::vector<TargetRecord>> select_targets(Connection& connection, std::string_view statement,
                                                 std::optional<Timestamp> now, Deadline deadline,
                                                 Bind bind) {
  if (auto ready = connection.ready(deadline); !ready) return ready.error();
  const auto at = connection.now(now);
  if (!at) return at.error();
  auto rows = connection.named(statement);
  bind(rows.bind(":now", *at));
  return rows.all([&](const Query& row) { return read_target(row, *at); });
}

}  // namespace
}  // namespace postrider::store

namespace postrider {

Result<std::vector<TargetRecord>> TargetStore::find(const std::string& destination,
                                                    std::span<const std::string> targets,
                                                    std::optional<Timestamp> now,
                                                    Deadline deadline) {
  return store::select_targets(
      *connection_, "targets_find", now, deadline, [&](store::Query& rows) {
        rows.bind(":destination", destination).bind_list(":targets", targets);
      });
}

Result<void> TargetStore::put(const TargetRecord& record, std::optional<Timestamp> now,
                              Deadline deadline) {
  return connection_->write_at(now, deadline, [&](Timestamp at) {
    return store::save_target(*connection_, record, at, at + record.remaining);
  });
}

Result<std::vector<TargetRecord>> TargetStore::list(std::size_t limit, std::optional<Timestamp> now,
                                                    Deadline deadline) {
  return store::select_targets(
      *connection_, "targets_list", now, deadline,
      [&](store::Query& rows) { rows.bind(":limit", static_cast<std::int64_t>(limit)); });
}

Result<bool> TargetStore::revive(const std::string& destination, const std::string& target,
                                 const Operator& who, std::optional<Timestamp> now,
                                 Deadline deadline) {
  const store::AuditLine line{who, "target_revive", target, destination};
  return store::change_with_audit(*connection_, line, now, deadline, [&](Timestamp /*at*/) {
    auto row = store::about_target(*connection_, "targets_delete", destination, target);
    return connection_->changed_by(row);
  });
}

Result<milliseconds> TargetStore::reserve(const std::string& destination, const std::string& target,
                                          milliseconds length, std::optional<Timestamp> now,
                                          Deadline deadline) {
  return connection_->write_at(now, deadline, [&](Timestamp at) -> Result<milliseconds> {
    auto locked = store::about_target(*connection_, "targets_lock", destination, target)
                      .bind(":now", at)
                      .run();
    if (!locked) return locked.error();
    const auto last_turn =
        store::about_target(*connection_, "targets_get_turn", destination, target)
            .first([&](const store::Query& row) { return row.time(0).value_or(at); });
    if (!last_turn) return last_turn.error();
    const auto free_at = std::max(at, last_turn->value_or(at));
    const auto wait = std::chrono::ceil<milliseconds>(free_at - at);
    const TargetRecord booked{destination, target, TargetState::throttled, "paced",
                              "",          "",     wait + length};
    if (auto saved = store::save_target(*connection_, booked, at, free_at + length); !saved)
      return saved.error();
    return wait;
  });
}

}  // namespace postrider
