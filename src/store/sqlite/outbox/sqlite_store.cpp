#include <algorithm>
#include <utility>

#include <postrider/store/sqlite.hpp>

#include "base/try.hpp"
#include "store/common/lost_leases.hpp"
#include "store/common/step_record.hpp"
#include "store/sql/outbox/owed_events.hpp"
#include "store/sql/outbox/route_leases.hpp"
#include "store/sql/outbox/route_reading.hpp"
#include "store/sql/outbox/settling.hpp"
#include "store/sql/outbox/writing.hpp"
#include "store/sql/rows.hpp"
#include "store/sql/schema.hpp"
#include "store/sqlite/connection/sqlite_connection.hpp"
#include "store/sqlite/outbox/sqlite_due.hpp"
#include "store/sqlite/outbox/sqlite_settle.hpp"
#include "store/sqlite/outbox/sqlite_sweep.hpp"
#include "store_sqlite_sql.hpp"
#include "values/lease_bounds.hpp"

namespace postrider {
namespace store::sqlite {
namespace {

namespace statements = sql::store_sqlite;

bool names_only_partition(const std::vector<Partition>& partitions) {
  return std::find(partitions.begin(), partitions.end(), only_partition) != partitions.end();
}

/// SQLite's leases depend on no session, and a settle locks the whole database. So a second store
/// that takes no partition does all that is needed.
class SqliteLeaseRenewer final : public LeaseRenewer {
 public:
  explicit SqliteLeaseRenewer(std::unique_ptr<Store> store) : store_(std::move(store)) {}

  Result<void> renew(const LeaseRequest& request, Deadline deadline) override {
    LeaseRequest renewal{request.owner, request.lease_time, 0, request.now};
    if (request.routes && request.routes->holds_any)
      renewal.routes = RouteLeaseRequest{request.routes->served, {}, false};
    const auto grant = store_->lease(renewal, deadline);
    if (!grant) return grant.error();
    return {};
  }

 private:
  std::unique_ptr<Store> store_;
};

class SqliteStore final : public Store {
 public:
  explicit SqliteStore(SqliteOptions options)
      : connection_(std::move(options), Access::read_write) {}

  StoreTraits traits() const override { return {"sqlite", 1, true, false}; }

  Result<void> check_schema(Deadline deadline) override {
    return connection_.read(deadline, [&] { return compare_schema(connection_); });
  }

  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    return connection_.write(deadline, [&] { return insert_all(connection_, events, ids_); });
  }

  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    if (auto checked = check(key); !checked) return checked.error();
    return connection_.write(deadline, [&] { return insert_once(connection_, event, key, ids_); });
  }

  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    const auto allowed = deadline.remaining();
    auto grant = connection_.write(deadline, [&] {
      return take_lease(request, request.now ? milliseconds(0) : allowed - deadline.remaining());
    });
    if (!grant) return grant;
    return routes_.add_to(*std::move(grant), connection_, request, deadline);
  }

  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    POSTRIDER_TRY(release_route_leases(connection_, leases, deadline));
    return connection_.write(deadline, [&]() -> Result<void> {
      for (const auto& lease : leases) {
        auto row = connection_.query(statements::partitions_release);
        row.bind(":partition", std::int64_t{lease.partition.value()}).bind(":owner", lease.owner);
        if (auto done = row.bind(":token", lease.token.value()).run(); !done) return done;
      }
      return {};
    });
  }

  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    SqliteSweptTable table(connection_, {request.settled, request.partitions});
    const auto read = [&](const ClaimRequest& asked) { return read_claim(asked); };
    return connection_.read(deadline, [&]() -> Result<ClaimedBatch> {
      auto batch = POSTRIDER_TRY(sweep_.claim(request, table, read));
      // All other work leaves only after a commit of our own, which syncs the whole log.
      if (!batch.events.empty()) POSTRIDER_TRY(connection_.sync_log());
      return batch;
    });
  }

  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    if (!names_only_partition(request.partitions)) return DueBatch{};
    return connection_.read_at(request.now, deadline, [&](Timestamp now) {
      return read_due(connection_, due_, request, now);
    });
  }

  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    if (!names_only_partition(request.partitions)) return HeldBatch{};
    if (request.owed) return read_owed(request, deadline);
    return connection_.read(deadline, [&] { return read_held(request); });
  }

  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    assert_leases(request);
    auto settled = connection_.write_at(request.now, deadline, [&](Timestamp now) {
      return apply_settle(connection_, request, now);
    });
    due_.on_settle(request, settled.ok());
    return settled;
  }

  Result<std::string> stored_routes(Deadline deadline) override {
    return stored_routes_of(connection_, deadline);
  }

  std::unique_ptr<LeaseRenewer> make_lease_renewer() const override {
    return std::make_unique<SqliteLeaseRenewer>(
        std::make_unique<SqliteStore>(connection_.options()));
  }

 private:
  Result<LeaseGrant> take_lease(const LeaseRequest& request, milliseconds waited);
  Result<void> renew_or_take(const LeaseRequest& request, Timestamp now, milliseconds waited,
                             bool& gained);
  Result<LeaseGrant> read_grant(const LeaseRequest& request, Timestamp now, bool gained);
  Result<ClaimedBatch> read_claim(const ClaimRequest& request);
  Result<PartitionTokens> read_tokens();
  Result<void> read_events(const ClaimRequest& request, std::int64_t after, Timestamp now,
                           ClaimedBatch& batch);
  Result<HeldBatch> read_owed(const HeldRequest& request, Deadline deadline);
  Result<HeldBatch> read_held(const HeldRequest& request);
  Result<std::vector<OpenHead>> open_heads(const HeadKeys& keys);

  SqliteConnection connection_;
  OutboxIds ids_;
  Sweep sweep_;
  DueFinder due_;
  RouteLeases routes_;
};

Result<LeaseGrant> SqliteStore::take_lease(const LeaseRequest& request, milliseconds waited) {
  const auto now = connection_.now(request.now);
  if (!now) return now.error();
  bool gained = false;
  if (auto done = renew_or_take(request, *now, waited, gained); !done) return done.error();
  return read_grant(request, *now, gained);
}

/// A lease of another owner that ran out is taken with the next token; the own one goes on.
/// While this call `waited` for the write lock, the other owner could not renew either.
Result<void> SqliteStore::renew_or_take(const LeaseRequest& request, Timestamp now,
                                        milliseconds waited, bool& gained) {
  const auto bind_owner = [&](SqliteQuery& row) {
    row.bind(":partition", std::int64_t{only_partition.value()}).bind(":owner", request.owner);
    row.bind(":leased_until", now + request.lease_time);
  };
  auto renewal = connection_.query(statements::partitions_renew);
  bind_owner(renewal);
  if (auto renewed = renewal.run(); !renewed) return renewed;
  if (connection_.changes() > 0 || request.at_most == 0) return {};
  auto taking = connection_.query(statements::partitions_take);
  taking.bind(":version", own_version_number());
  bind_owner(taking);
  taking.bind(":now", Timestamp(now - waited));
  taking.bind(":latest_end", now + most_lease_time);
  auto taken = taking.run();
  gained = taken.ok() && connection_.changes() > 0;
  return taken;
}

Result<LeaseGrant> SqliteStore::read_grant(const LeaseRequest& request, Timestamp now,
                                           bool gained) {
  LeaseGrant grant;
  auto rows = connection_.query(statements::partitions_list);
  while (rows.next()) {
    const auto until_time = rows.time(3);
    if (rows.is_null(1) || !until_time || *until_time <= now) continue;
    const Partition partition(static_cast<std::int32_t>(rows.integer(0)));
    if (rows.text(1) == request.owner) {
      grant.leases.push_back({{partition, FencingToken(rows.integer(2))},
                              gained,
                              ReadMark(rows.text(4)),
                              rows.integer(5),
                              read_suspicion(rows)});
    } else {
      grant.foreign.push_back({partition, rows.text(1), until(*until_time, now)});
    }
  }
  if (auto listed = rows.result(); !listed) return listed.error();
  const auto read = read_waiting_routes(connection_, now, grant.paused_routes, grant.throttles);
  if (!read) return read.error();
  return grant;
}

Result<ClaimedBatch> SqliteStore::read_claim(const ClaimRequest& request) {
  const auto positions = positions_of(request.after);
  if (!positions) return positions.error();
  const auto now = connection_.now(request.now);
  if (!now) return now.error();
  ClaimedBatch batch;
  if (names_only_partition(request.partitions)) {
    if (auto read = read_events(request, positions->least, *now, batch); !read) return read.error();
  }
  std::int64_t read_up_to = positions->most;
  if (batch.more) {
    read_up_to = batch.events.back().event->seq.value();
  } else {
    // Everything in this snapshot has been seen, so the next look need not walk over it again.
    auto last = connection_.query(statements::events_last_seq);
    if (last.next()) read_up_to = std::max(read_up_to, last.integer(0));
    if (auto read = last.result(); !read) return read.error();
  }
  batch.mark = ReadMark(std::to_string(read_up_to));
  if (!batch.events.empty() && !request.leases.empty())
    batch.lost = lost_leases(request.leases, POSTRIDER_TRY(read_tokens()));

  HeadKeys keys;
  for (const auto& claimed : batch.events)
    keys.add(*claimed.event);
  auto heads = open_heads(keys);
  if (!heads) return heads.error();
  batch.open_heads = std::move(heads).value();
  return batch;
}

Result<PartitionTokens> SqliteStore::read_tokens() {
  PartitionTokens tokens;
  auto rows = connection_.query(statements::partitions_list);
  while (rows.next())
    tokens.emplace(rows.integer(0), rows.integer(2));
  POSTRIDER_TRY(rows.result());
  return tokens;
}

Result<void> SqliteStore::read_events(const ClaimRequest& request, std::int64_t after,
                                      Timestamp now, ClaimedBatch& batch) {
  const std::size_t limit = std::max<std::size_t>(request.limit, 1);
  std::size_t bytes = 0;
  auto rows = connection_.query(statements::events_claim);
  rows.bind(":after", after).bind(":limit", static_cast<std::int64_t>(limit) + 1);
  while (rows.next()) {
    bytes += rows.size(event_payload_column) + rows.size(event_headers_column);
    if (batch.events.size() == limit || (!batch.events.empty() && bytes > request.bytes)) {
      batch.more = true;
      break;
    }
    batch.events.push_back(as_claimed(event_in(rows, 0), only_partition, now));
  }
  return rows.result();
}

Result<HeldBatch> SqliteStore::read_held(const HeldRequest& request) {
  const auto now = connection_.now(request.now);
  if (!now) return now.error();
  HeldBatch batch;
  HeadKeys keys;
  auto rows = connection_.query(statements::events_held);
  rows.bind(":after", request.after.value());
  rows.bind(":limit", static_cast<std::int64_t>(request.limit));
  std::size_t bytes = 0;
  while (!batch.cut_by_bytes && rows.next()) {
    bytes += rows.size(event_payload_column) + rows.size(event_headers_column);
    batch.cut_by_bytes = bytes > request.bytes;
    auto claimed = as_claimed(event_in(rows, 0), only_partition, *now);
    keys.add(*claimed.event);
    batch.events.push_back(as_held(std::move(claimed), rows, event_column_count));
  }
  if (auto read = rows.result(); !read) return read.error();
  auto heads = open_heads(keys);
  if (!heads) return heads.error();
  batch.open_heads = std::move(heads).value();
  return batch;
}

Result<HeldBatch> SqliteStore::read_owed(const HeldRequest& request, Deadline deadline) {
  const auto read_events = [&](std::span<const std::int64_t> seqs, std::int64_t max_bytes) {
    auto rows = connection_.named("events_owed");
    return rows.bind_list(":seqs", seqs).bind(":max_bytes", max_bytes).all([](const Query& row) {
      return SizedEvent{as_claimed(event_in(row, 0), only_partition, {}),
                        static_cast<std::size_t>(row.integer(event_column_count))};
    });
  };
  auto batch = POSTRIDER_TRY(read_owed_events(connection_, request, read_events, deadline));
  if (batch.events.empty()) return batch;
  HeadKeys keys;
  for (const auto& owed : batch.events)
    keys.add(*owed.claimed.event);
  const auto read_heads = [&] { return open_heads(keys); };
  batch.open_heads = POSTRIDER_TRY(connection_.read(deadline, read_heads));
  return batch;
}

/// Cost: one probe per key and route that has anything open, which is mostly none.
Result<std::vector<OpenHead>> SqliteStore::open_heads(const HeadKeys& keys) {
  auto blocking = connection_.query(statements::heads_routes);
  const auto routes = texts_of(blocking);
  if (!routes) return routes.error();
  std::vector<OpenHead> heads;
  for (const auto& route : *routes) {
    for (const auto& key : keys.keys()) {
      auto head = connection_.query(statements::heads_next);
      head.bind(":route", route).bind(":ordering_key", key).bind(":after", std::int64_t{0});
      if (head.next()) heads.push_back({route, key});
      if (auto read = head.result(); !read) return read.error();
    }
  }
  return heads;
}

}  // namespace
}  // namespace store::sqlite

std::unique_ptr<Store> make_sqlite_store(SqliteOptions options) {
  return std::make_unique<store::sqlite::SqliteStore>(std::move(options));
}

}  // namespace postrider
