#include "store/sqlite/outbox/sqlite_settle.hpp"

#include <algorithm>
#include <span>
#include <unordered_set>
#include <utility>
#include <vector>

#include "store/sql/outbox/route_leases.hpp"
#include "store/sql/outbox/settling.hpp"
#include "store/sql/rows.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider::store::sqlite {
namespace {

namespace statements = sql::store_sqlite;

Query& bind_run(Query& query, Run run) {
  return query.bind(":first", run.front().seq.value()).bind(":last", run.back().seq.value());
}

class Settling {
 public:
  Settling(SqliteConnection& connection, const SettleRequest& request, Timestamp now)
      : connection_(connection), request_(request), now_(now) {}

  Result<SettleResult> run() {
    if (auto compared = compare_tokens(); !compared) return compared.error();
    if (auto fenced = fence_route_leases(connection_, request_, result_); !fenced)
      return fenced.error();
    if (!result_.lost.empty()) return std::move(result_);
    for (const auto step :
         {&Settling::set_routed, &Settling::store_deliveries, &Settling::store_mark}) {
      if (auto done = (this->*step)(); !done) return done.error();
    }
    if (auto done = settle_changes(connection_, request_, now_, result_); !done)
      return done.error();
    return std::move(result_);
  }

 private:
  /// A released lease is nobody's, although its token stays in the row.
  Result<void> compare_tokens() {
    std::unordered_set<std::int64_t> held_tokens;
    auto rows = connection_.query(statements::partitions_list);
    while (rows.next()) {
      if (!rows.is_null(1)) held_tokens.insert(rows.integer(2));
    }
    for (const auto& lease : request_.leases) {
      const bool ours =
          lease.partition == only_partition && held_tokens.contains(lease.token.value());
      if (!ours && lease.route.empty()) result_.lost.push_back(lease.partition);
    }
    return rows.result();
  }

  /// A statement for each run of numbers costs far less than one for each event.
  Result<void> set_routed() {
    auto routed = request_.routed;
    std::ranges::stable_sort(routed, {}, &RoutedEvent::seq);
    return for_each_run(routed, [&](Run run) -> Result<void> {
      const auto unrouted = unrouted_of(run);
      if (!unrouted) return unrouted.error();
      return for_each_run(*unrouted, [&](Run part) {
        auto marking = connection_.query(statements::events_set_routed);
        return bind_run(marking, part).bind(":now", now_).run();
      });
    });
  }

  /// The others are stale: somebody else was first, or the number now belongs to another event.
  Result<std::vector<RoutedEvent>> unrouted_of(Run run) {
    std::vector<RoutedEvent> unrouted;
    unrouted.reserve(run.size());
    auto rows = connection_.query(statements::events_unrouted_ids);
    bool has_row = bind_run(rows, run).next();
    for (const auto& event : run) {
      const bool found = has_row && rows.integer(0) == event.seq.value();
      if (found && (event.id == EventId() || rows.text(1) == id_text(event.id.value()))) {
        unrouted.push_back(event);
      } else {
        result_.stale_events.push_back(event.seq);
        stale_.insert(event.seq.value());
      }
      if (found) has_row = rows.next();
    }
    if (auto read = rows.result(); !read) return read.error();
    return unrouted;
  }

  Result<void> store_deliveries() {
    if (auto freed = free_running_keys(connection_, request_); !freed) return freed;
    for (const auto& delivery : request_.deliveries) {
      if (stale_.contains(delivery.event_seq.value())) continue;
      if (auto done = delete_displaced(delivery); !done) return done;
      if (auto done = insert(delivery); !done) return done;
      if (delivery.job || connection_.changes() > 0) continue;
      // Left alone: by an earlier run of this very request, or because somebody else has stored
      // this event's delivery.
      auto ours = exists(delivery.id);
      if (!ours) return ours.error();
      if (!*ours) result_.stale_deliveries.push_back(delivery.id);
    }
    return {};
  }

  Result<void> delete_displaced(const NewDelivery& delivery) {
    auto rows = connection_.query(statements::deliveries_delete_displaced);
    rows.bind(":event_seq", delivery.event_seq.value()).bind(":route", delivery.route);
    rows.bind(":event_id", id_text(delivery.event_id.value()));
    return rows.run();
  }

  Result<void> insert(const NewDelivery& delivery) {
    auto row = connection_.query(delivery.job ? statements::deliveries_insert_jobs
                                              : statements::deliveries_insert);
    bind_new_delivery(row, delivery, now_);
    return row.run();
  }

  Result<bool> exists(DeliveryId id) {
    auto row = connection_.query(statements::deliveries_exists);
    row.bind(":id", id_text(id.value()));
    const bool found = row.next();
    if (auto read = row.result(); !read) return read.error();
    return found;
  }

  Result<void> store_mark() {
    if (!request_.mark) return {};
    for (const auto& lease : request_.leases) {
      auto row = connection_.query(statements::partitions_store_mark);
      row.bind(":partition", std::int64_t{lease.partition.value()});
      row.bind(":mark", request_.mark->text());
      if (auto done = row.run(); !done) return done;
    }
    return {};
  }

  SqliteConnection& connection_;
  const SettleRequest& request_;
  Timestamp now_;
  std::unordered_set<std::int64_t> stale_;
  SettleResult result_;
};

}  // namespace

Result<SettleResult> apply_settle(SqliteConnection& connection, const SettleRequest& request,
                                  Timestamp now) {
  return Settling(connection, request, now).run();
}

}  // namespace postrider::store::sqlite
