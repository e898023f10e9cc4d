#include <fmt/format.h>

#include <utility>

#include <postrider/operations.hpp>

#include "base/try.hpp"
#include "store/common/durations_codec.hpp"
#include "store/sql/audit.hpp"
#include "store/sql/outbox/counts.hpp"
#include "store/sql/outbox/listing.hpp"
#include "store/sql/rows.hpp"

namespace postrider::store {
namespace {

/// Bounds the memory and the transaction of one command.
constexpr std::size_t max_dead_letters = 100'000;
/// Bounds the lists of one statement.
constexpr std::size_t dead_letters_per_statement = 1000;

using DeliveryIds = Result<std::vector<DeliveryId>>;

Result<void> check_limit(const Session& session, std::size_t limit) {
  if (limit >= 1 && limit <= max_dead_letters) return {};
  return session.error(limit == 0 ? ErrorCode::invalid_argument : ErrorCode::limit_exceeded,
                       Disposition::reject,
                       fmt::format("the limit is {}. Give 1 to {}.", limit, max_dead_letters));
}

Result<std::vector<DeadLetter>> find_dead(Session& session, const DeadFilter& filter) {
  auto rows = session.named(filter.ids.empty() ? "deliveries_dead" : "deliveries_dead_by_id");
  const auto after = filter.after.value_or(DeadPlace{});
  rows.bind(":after_seq", after.event_seq.value()).bind(":after_route", after.route);
  if (!filter.ids.empty()) rows.bind_ids(":ids", uuids_of(filter.ids));
  rows.bind_if(":route", filter.route).bind(":limit", static_cast<std::int64_t>(filter.limit));
  rows.bind_if(":event_type", filter.event_type).bind_if(":failure_code", filter.failure_code);
  if (filter.ambiguous) rows.bind(":ambiguous", std::int64_t{*filter.ambiguous});
  return rows.all([](const Query& row) {
    DeadLetter letter;
    letter.delivery = read_delivery_columns(row).delivery;
    letter.event_type = row.text(delivery_columns);
    if (const auto aggregate = aggregate_in(row, delivery_columns + 1)) {
      letter.aggregate_key = aggregate_key(*aggregate);
    }
    return letter;
  });
}

/// What an operator does to dead letters.
struct DeadChange {
  bool retry = false;  ///< otherwise they are discarded
  const Operator& who;
  const RetryPolicy* policy = nullptr;  ///< replaces that of the rows

  [[nodiscard]] std::string_view action() const { return retry ? "dead_retry" : "dead_discard"; }
  void bind_policy(Query& row) const {
    if (policy == nullptr) return;
    row.bind(":retry_delays", encode_durations(policy->retry_delays));
    row.bind(":timeout_ms", policy->timeout.count());
    row.bind(":timeout_limit_ms", policy->timeout_limit.count());
  }
};

template <class Change>
Result<bool> change_route_state(Connection& connection, const AuditLine& line,
                                std::optional<Timestamp> now, Deadline deadline, Change change) {
  return change_with_audit(connection, line, now, deadline, [&](Timestamp at) -> Result<bool> {
    auto changed = change(at);
    // On SQLite, the generation of the only partition also counts changes of routes.
    if (!changed || !*changed || connection.dialect() != Dialect::sqlite) return changed;
    if (auto bumped = connection.named("partitions_bump").run(); !bumped) return bumped.error();
    return true;
  });
}

/// Returns the ids of the new generations.
DeliveryIds insert_generations(Connection& connection, IdGenerator& generator,
                               const std::vector<Uuid>& ids, const DeadChange& change,
                               Timestamp now) {
  std::vector<DeliveryId> made;
  std::string new_ids;
  while (made.size() < ids.size())
    new_ids += made.emplace_back(generator.next()).value().to_string();
  POSTRIDER_TRY(connection.named("deliveries_supersede").bind_ids(":ids", ids).run_queued());
  auto rows = connection.named("deliveries_insert_generation");
  change.bind_policy(rows.bind_ids(":ids", ids).bind(":new_ids", new_ids).bind(":now", now));
  POSTRIDER_TRY(rows.run_queued());
  return made;
}

/// Changes the rows, writes the audit and tells their relays.
DeliveryIds change_set(Connection& connection, IdGenerator& generator, std::vector<Uuid> ids,
                       const DeadChange& change, Timestamp now) {
  std::vector<DeliveryId> changed(ids.begin(), ids.end());
  if (change.retry) {
    const auto id_of = [](const Query& row) { return id_in<DeliveryId>(row, 0).value().value(); };
    ids = POSTRIDER_TRY(connection.named("deliveries_retriable").bind_ids(":ids", ids).all(id_of));
    if (ids.empty()) return std::vector<DeliveryId>();
    changed = POSTRIDER_TRY(insert_generations(connection, generator, ids, change, now));
  } else {
    auto rows = connection.named("deliveries_discard");
    POSTRIDER_TRY(rows.bind_ids(":ids", ids).bind(":now", now).run_queued());
  }
  auto lines = connection.named("deliveries_audit");
  lines.bind_ids(":ids", ids).bind(":now", now).bind(":action", change.action());
  POSTRIDER_TRY(
      lines.bind(":who", change.who.name).bind(":reason", change.who.reason).run_queued());
  auto bump = connection.named("partitions_bump");
  if (bump.has(":ids"))
    bump.bind_ids(":ids", ids).bind(":partition_count", connection.partitions());
  POSTRIDER_TRY(bump.run_queued());
  return changed;
}

DeliveryIds change_dead(Connection& connection, IdGenerator& generator, const DeadFilter& filter,
                        const DeadChange& change, std::optional<Timestamp> now, Deadline deadline) {
  if (auto checked = check_limit(connection, filter.limit); !checked) return checked.error();
  return connection.write(deadline, [&]() -> DeliveryIds {
    // A settle locks these rows first, too. So none runs from here on, and the rows that are
    // found are the rows that are changed.
    if (auto locked = connection.named("partitions_lock").run_queued(); !locked)
      return locked.error();
    const auto at = connection.now(now);
    if (!at) return at.error();
    const auto letters = find_dead(connection, filter);
    if (!letters) return letters.error();
    std::vector<DeliveryId> changed;
    for (auto letter = letters->begin(); letter != letters->end();) {
      std::vector<Uuid> ids;
      for (; letter != letters->end() && ids.size() < dead_letters_per_statement; ++letter)
        ids.push_back(letter->delivery.id.value());
      const auto more = POSTRIDER_TRY(change_set(connection, generator, ids, change, *at));
      changed.insert(changed.end(), more.begin(), more.end());
    }
    if (changed.empty() || change.who.filter.empty()) return changed;
    const AuditLine summary{change.who, change.action(), change.who.filter,
                            fmt::format("{} dead letters", changed.size())};
    if (auto written = write_audit(connection, summary, *at); !written) return written.error();
    return changed;
  });
}

}  // namespace
}  // namespace postrider::store

namespace postrider {

Result<Status> Operations::status(std::optional<Timestamp> now, Deadline deadline) {
  return store::count_status(*reader_, {now, std::nullopt}, deadline);
}

Result<Status> Operations::bounded_status(std::int64_t exact_rows, Deadline deadline) {
  return store::count_status(*reader_, {std::nullopt, exact_rows}, deadline);
}

Result<EventPage> Operations::events(const EventFilter& filter, std::optional<Timestamp> now,
                                     Deadline deadline) {
  if (auto checked = check(filter); !checked) return checked.error();
  return reader_->read_at(now, deadline,
                          [&](Timestamp at) { return store::list_events(*reader_, filter, at); });
}

Result<std::optional<EventDetail>> Operations::event(const EventId& id, bool with_payload,
                                                     Deadline deadline) {
  return reader_->read(deadline, [&] { return store::show_event(*reader_, id, with_payload); });
}

Result<DeliveryPage> Operations::deliveries(const DeliveryFilter& filter,
                                            std::optional<Timestamp> now, Deadline deadline) {
  if (auto checked = check(filter); !checked) return checked.error();
  return reader_->read_at(
      now, deadline, [&](Timestamp at) { return store::list_deliveries(*reader_, filter, at); });
}

Result<std::vector<DeadLetter>> Operations::dead_letters(const DeadFilter& filter,
                                                         Deadline deadline) {
  if (auto checked = store::check_limit(*reader_, filter.limit); !checked) return checked.error();
  return reader_->read(deadline, [&] { return store::find_dead(*reader_, filter); });
}

Result<std::vector<DeliveryId>> Operations::dead_retry(const DeadFilter& filter,
                                                       const Operator& who,
                                                       std::optional<Timestamp> now,
                                                       Deadline deadline) {
  return store::change_dead(*writer_, ids_, filter, {true, who}, now, deadline);
}

Result<std::vector<DeliveryId>> Operations::dead_retry_with(const RetryPolicy& policy,
                                                            const DeadFilter& filter,
                                                            const Operator& who,
                                                            std::optional<Timestamp> now,
                                                            Deadline deadline) {
  return store::change_dead(*writer_, ids_, filter, {true, who, &policy}, now, deadline);
}

Result<std::vector<DeliveryId>> Operations::dead_discard(const DeadFilter& filter,
                                                         const Operator& who,
                                                         std::optional<Timestamp> now,
                                                         Deadline deadline) {
  return store::change_dead(*writer_, ids_, filter, {false, who}, now, deadline);
}

Result<std::vector<AuditRecord>> Operations::audit_records(std::int64_t below, std::size_t limit,
                                                           Deadline deadline) {
  return reader_->read(deadline, [&] {
    auto rows = reader_->named("audit_list");
    rows.bind(":below", below).bind(":limit", static_cast<std::int64_t>(limit));
    return rows.all([](const store::Query& row) {
      return AuditRecord{row.integer(0), row.time(1).value_or(Timestamp()),
                         row.text(2),    row.text(3),
                         row.text(4),    row.text(5),
                         row.text(6)};
    });
  });
}

Result<void> Operations::record_in_audit(const std::string& action, const std::string& object,
                                         const Operator& who, std::optional<Timestamp> now,
                                         Deadline deadline) {
  const store::AuditLine line{who, action, object};
  return writer_->write_at(now, deadline,
                           [&](Timestamp at) { return store::write_audit(*writer_, line, at); });
}

Result<bool> Operations::route_pause(const std::string& route, const Operator& who,
                                     std::optional<Timestamp> now, Deadline deadline) {
  return store::change_route_state(
      *writer_, {who, "route_pause", route}, now, deadline, [&](Timestamp at) {
        auto row = writer_->named("routes_pause");
        row.bind(":route", route).bind(":kind", "paused").bind(":now", at);
        return writer_->inserted_by(row.bind(":paused_by", who.name).bind(":reason", who.reason));
      });
}

Result<bool> Operations::route_resume(const std::string& route, const Operator& who,
                                      std::optional<Timestamp> now, Deadline deadline) {
  return store::change_route_state(
      *writer_, {who, "route_resume", route}, now, deadline, [&](Timestamp at) {
        auto paused = writer_->changed_by(writer_->named("routes_resume").bind(":route", route));
        if (!paused) return paused;
        auto throttled = writer_->changed_by(
            writer_->named("throttles_end").bind(":route", route).bind(":now", at));
        return !throttled || *throttled ? throttled : paused;
      });
}

}  // namespace postrider
