#include "store/postgres/outbox/postgres_store.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <postrider/content_hash.hpp>
#include <postrider/store/postgres.hpp>

#include "base/try.hpp"
#include "base/urgent_scope.hpp"
#include "store/common/brief_lock_waits.hpp"
#include "store/common/finders/deferred_jobs.hpp"
#include "store/common/outbox_writing.hpp"
#include "store/common/step_record.hpp"
#include "store/postgres/connection/postgres_connection.hpp"
#include "store/postgres/connection/postgres_event_columns.hpp"
#include "store/postgres/connection/postgres_rows.hpp"
#include "store/postgres/connection/postgres_session.hpp"
#include "store/postgres/outbox/postgres_claim.hpp"
#include "store/postgres/outbox/postgres_due.hpp"
#include "store/postgres/outbox/postgres_mark_delay.hpp"
#include "store/postgres/outbox/postgres_range_check.hpp"
#include "store/postgres/outbox/postgres_read_mark.hpp"
#include "store/postgres/outbox/postgres_settle.hpp"
#include "store/postgres/outbox/postgres_sweep.hpp"
#include "store/sql/outbox/route_leases.hpp"
#include "store/sql/outbox/route_reading.hpp"
#include "store/sql/postgres_scaling.hpp"

namespace postrider {
namespace store::postgres {
namespace {

std::vector<Call> calls_of(const NewEventColumns& columns) {
  std::vector<Call> calls;
  if (columns.aggregates() > 1) {
    calls.push_back({"events_lock_aggregates"});
    calls.back().parameters = columns.lock_parameters();
  }
  calls.push_back({"events_insert"});
  calls.back().parameters = columns.insert_parameters();
  return calls;
}

/// From a row of partitions_lease.
ReadMark mark_at(const Rows& rows, int row) {
  if (rows.is_null(row, 5)) return {};
  return mark_of(
      {rows.integer(row, 5), std::string(rows.text(row, 6)), std::string(rows.text(row, 7))});
}

LeaseGrant read_grant(const Rows& rows, const std::string& owner) {
  LeaseGrant grant;
  for (int row = 0; row < rows.size(); ++row) {
    const auto leased_until = rows.time_if(row, 4);
    if (!leased_until) continue;
    const auto now = rows.time(row, 0);
    const Partition partition(rows.small_integer(row, 1));
    // A row of ours that was not renewed was taken over in this very moment.
    const bool renewed = !rows.is_null(row, 9);
    if (renewed) {
      grant.leases.push_back({{partition, FencingToken(rows.integer(row, 3))},
                              rows.boolean(row, 9),
                              mark_at(rows, row),
                              rows.integer(row, 8),
                              read_suspicion(rows, row, 10)});
    } else if (*leased_until > now && rows.text(row, 2) != owner) {
      grant.foreign.push_back(
          {partition, std::string(rows.text(row, 2)), until(*leased_until, now)});
    }
  }
  return grant;
}

/// A relay whose leases have been calm for this long renews only one of its rows.
constexpr milliseconds idle_renewal_after{3000};

class PostgresLeaseRenewer final : public LeaseRenewer {
 public:
  explicit PostgresLeaseRenewer(PostgresOptions options)
      : connection_(std::move(options), Use::relay) {}

  Result<void> renew(const LeaseRequest& request, Deadline deadline) override {
    const UrgentScope urgent;
    for (const auto* statement : {"partitions_extend_unlocked", "partitions_extend_locked"}) {
      Call call{statement};
      call.parameters.time_if(request.now).text(request.owner).integer(request.lease_time.count());
      const auto extended = connection_.write(std::vector<Call>{std::move(call)}, deadline);
      if (!extended) return extended.error();
    }
    PostgresSession session(connection_);
    return extend_route_leases(session, request, deadline);
  }

 private:
  PostgresConnection connection_;
};

class PostgresStore final : public Store {
 public:
  PostgresStore(std::shared_ptr<PostgresConnection> connection, Mark mark)
      : connection_(std::move(connection)), mark_(mark), random_(system_random()) {
    connection_->use_session_lock(static_cast<std::int32_t>(random_->next()));
  }

  StoreTraits traits() const override {
    return {"postgres", connection_->options().partitions, true, true, !connection_->pooled()};
  }

  Result<void> check_schema(Deadline deadline) override {
    return compare_schema(*connection_, deadline);
  }

  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    std::vector<EventId> ids;
    NewEventColumns columns;
    for (const auto& event : events) {
      ids.push_back(event.id ? *event.id : EventId(ids_.next()));
      if (auto added = columns.add(event, ids.back()); !added) return added.error();
    }
    if (ids.empty()) return ids;
    const auto written = connection_->write(calls_of(columns), deadline);
    if (!written) return written.error();
    return ids;
  }

  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    if (auto checked = check(key); !checked) return checked.error();
    const auto id = event.id ? *event.id : EventId(ids_.next());
    NewEventColumns columns;
    if (auto added = columns.add(event, id); !added) return added.error();
    if (auto begun = connection_->begin(deadline); !begun) return begun.error();
    const auto earlier = claim_key(event, id, key, deadline);
    if (!earlier || *earlier) {
      connection_->rollback(deadline);
      if (!earlier) return earlier.error();
      return **earlier;
    }
    const auto written = connection_->run(calls_of(columns), deadline);
    if (!written) return written.error();
    if (auto committed = connection_->commit(deadline); !committed) return committed.error();
    return id;
  }

  /// A relay with only job routes has nothing to do without a partition, and then keeps no session.
  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    const UrgentScope urgent(connection_->is_suspended());
    auto grant = POSTRIDER_TRY(lease_partitions(request, deadline));
    if (!grant.leases.empty() && connection_->is_suspended()) {
      connection_->resume_session();
      // The rows must name the new session, or a crash would show only when the leases end.
      const auto first = std::move(grant);
      grant = POSTRIDER_TRY(lease_partitions(request, deadline));
      for (auto& each : grant.leases) {
        each.gained |= std::ranges::any_of(first.leases, [&](const GrantedLease& earlier) {
          return earlier.gained && earlier.lease == each.lease;
        });
      }
    }
    PostgresSession session(*connection_);
    grant = POSTRIDER_TRY(routes_.add_to(std::move(grant), session, request, deadline));
    if (grant.leases.empty() && request.routes && request.routes->served.empty())
      connection_->suspend_session();
    return grant;
  }

  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    if (leases.empty()) return {};
    (void)store_held_mark(deadline);  // Without it, the next owner only reads further back.
    idle_from_ = Deadline::after(idle_renewal_after);
    std::vector<std::int32_t> partitions;
    std::vector<std::int64_t> tokens;
    std::vector<std::string> owners;
    for (const auto& lease : leases) {
      partitions.push_back(lease.partition.value());
      tokens.push_back(lease.token.value());
      owners.push_back(lease.owner);
    }
    Call call{"partitions_release"};
    call.parameters.small_integers(partitions).integers(tokens);
    std::vector<Call> calls;
    // The one row that was renewed may be among those that are given up.
    if (whole_renewal_) calls.push_back(*whole_renewal_);
    calls.emplace_back(call).parameters.texts(owners);
    auto released = connection_->write(calls, deadline);
    if (!released && leased_elsewhere()) {
      // This server may have given the same tokens to another relay.
      call.parameters.texts(std::vector(leases.size(), owner_));
      connection_->hold_to(std::nullopt);
      released = connection_->write({&call, 1}, deadline);
      connection_->hold_to(leased_on_);
    }
    if (!released) return released.error();
    PostgresSession session(*connection_);
    return release_route_leases(session, leases, deadline);
  }

  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    if (auto opened = connection_->open(deadline); !opened) return opened.error();
    if (mark_delay_.is_due()) POSTRIDER_TRY(store_held_mark(deadline));
    const auto repaired =
        ranges_.run(*connection_, request.now.value_or(system_clock().wall()), deadline);
    if (!repaired) return repaired.error();
    if (*repaired) sweep_ = Sweep();  // The events may be anywhere behind the position.
    PostgresSweptTable table(*connection_, {request.settled, request.partitions}, deadline);
    auto* tail = sweep_.expects_tail(request) ? &table : nullptr;
    auto batch = sweep_.claim(request, table, [&](const ClaimRequest& asked) {
      return ClaimReader(*connection_, asked, claim_weighed_, heads_, std::exchange(tail, nullptr))
          .read(deadline);
    });
    if (batch && batch->correction) mark_delay_ = MarkDelay();
    return batch;
  }

  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    return due_.read(*connection_, request, deadline);
  }

  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    if (request.owed) return read_owed(*connection_, heads_, request, deadline);
    return read_held(*connection_, request, deadline);
  }

  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    if (mark_delay_.hold(request)) return SettleResult{};
    auto settled = deferral_.settle(request, [&](const SettleRequest& asked, bool brief) {
      const BriefLockWaits waits(*connection_, brief);
      return apply_settle(*connection_, asked, mark_, deadline);
    });
    due_.on_settle(request, settled.ok());
    if (settled && settled->lost.empty()) mark_delay_.on_stored(request);
    // A plain RAISE EXCEPTION in somebody's trigger refuses a row, as a constraint does.
    if (settled || settled.error().native_code != "P0001") return settled;
    auto refusal = settled.error();
    if (refusal.disposition == Disposition::retry) refusal.disposition = Disposition::reject;
    return refusal;
  }

  Result<std::string> stored_routes(Deadline deadline) override {
    PostgresSession session(*connection_);
    return stored_routes_of(session, deadline);
  }

  std::unique_ptr<LeaseRenewer> make_lease_renewer() const override {
    return std::make_unique<PostgresLeaseRenewer>(connection_->options());
  }

 private:
  /// The fence refuses the mark if a lease has been lost since.
  Result<void> store_held_mark(Deadline deadline) {
    if (const auto request = mark_delay_.take()) POSTRIDER_TRY(settle(*request, deadline));
    return {};
  }

  /// The id of the event that took the key before; none if it is ours now.
  Result<std::optional<EventId>> claim_key(const NewEvent& event, const EventId& id,
                                           const IdempotencyKey& key, Deadline deadline) {
    const auto hash = content_hash(event);
    const std::string_view bytes(reinterpret_cast<const char*>(hash.bytes.data()),
                                 hash.bytes.size());
    Call claim{"keys_claim"};
    claim.parameters.text(key.scope).text(key.key).uuid(id.value()).bytes(bytes);
    Call get{"keys_get"};
    get.parameters.text(key.scope).text(key.key).bytes(bytes);
    const auto results =
        connection_->run(std::vector<Call>{std::move(claim), std::move(get)}, deadline);
    if (!results) return results.error();
    if (!results->at(0).empty()) return std::optional<EventId>();
    const auto& found = results->at(1);
    if (found.empty()) return key_vanished("postgres");
    if (found.text(0, 1) != "same") return key_was_reused("postgres");
    const auto first = Uuid::parse(found.text(0, 0));
    if (!first) return first.error();
    return std::optional(EventId(*first));
  }

  /// Leases, and what is known under them, are of one server. On another one (a standby that was
  /// promoted, a restored dump) a number may belong to another event, so it gets only a release
  /// before all leases are gained anew there, under tokens that were never ours.
  Result<LeaseGrant> lease_partitions(const LeaseRequest& request, Deadline deadline) {
    connection_->hold_to(std::nullopt);
    owner_ = request.owner;
    auto grant = lease_anywhere(request, deadline);
    if (grant.ok() && leased_elsewhere()) routes_.distrust_tokens();
    if (grant.ok()) leased_on_ = connection_->identity();
    connection_->hold_to(leased_on_);
    return grant;
  }

  Result<LeaseGrant> lease_anywhere(const LeaseRequest& request, Deadline deadline) {
    const auto lock = connection_->session_lock(deadline);
    if (!lock) return lock.error();
    connection_->hold_to(connection_->identity());
    const auto lease_end = Deadline::after(request.lease_time);
    if (auto renewed = POSTRIDER_TRY(renew_idle(request, *lock, deadline))) {
      lease_end_ = lease_end;
      return *std::move(renewed);
    }
    std::vector<Call> calls{lease_call(request, *lock), {"routes_list"}, {"throttles_list"}};
    calls.back().parameters.time_if(request.now);
    const auto results = connection_->write(calls, deadline);
    if (!results) return results.error();
    auto grant = read_grant(results->at(0), request.owner);
    for (const auto& granted : grant.leases)
      highest_token_ = std::max(highest_token_, granted.lease.token.value());
    const auto& routes = results->at(1);
    for (int row = 0; row < routes.size(); ++row) {
      grant.paused_routes.emplace_back(routes.text(row, 0));
    }
    grant.throttles = read_throttles(results->at(2));
    paused_routes_ = grant.paused_routes;
    lease_end_ = lease_end;
    whole_renewal_.reset();
    return grant;
  }

  /// Returns nothing if all rows have to be renewed.
  Result<std::optional<LeaseGrant>> renew_idle(LeaseRequest request,
                                               std::optional<std::int32_t> session_lock,
                                               Deadline deadline) {
    const std::optional<LeaseGrant> none;
    if (request.now || !idle_from_.passed() || leased_on_ != connection_->identity()) return none;
    Call call{"partitions_renew_idle"};
    call.parameters.text(request.owner).integer(request.lease_time.count());
    session_lock ? call.parameters.small_integer(*session_lock) : call.parameters.null();
    call.parameters.texts(paused_routes_);
    request.at_most = 0;
    whole_renewal_ = lease_call(request, session_lock);
    const auto results = connection_->read({&call, 1}, deadline);
    // The other rows were not locked, so they may have been taken if the commit came too late.
    if (!results || results->front().empty() || lease_end_.passed()) {
      idle_from_ = Deadline::after(idle_renewal_after);
      // A conflict comes from the role's default isolation level, which a transaction overrides.
      if (!results && results.error().code != ErrorCode::conflict) return results.error();
      return none;
    }
    auto grant = read_grant(results->front(), request.owner);
    grant.paused_routes = paused_routes_;
    return std::optional(std::move(grant));
  }

  [[nodiscard]] bool leased_elsewhere() const {
    return leased_on_ && *leased_on_ != connection_->identity();
  }

  [[nodiscard]] Call lease_call(const LeaseRequest& request,
                                std::optional<std::int32_t> session_lock) const {
    const auto most = static_cast<std::size_t>(connection_->options().partitions);
    Call call{"partitions_lease"};
    call.parameters.time_if(request.now).text(request.owner);
    call.parameters.integer(request.lease_time.count());
    call.parameters.small_integer(static_cast<std::int32_t>(std::min(request.at_most, most)));
    if (session_lock) {
      call.parameters.small_integer(*session_lock);
    } else {
      call.parameters.null();
    }
    call.parameters.boolean(leased_elsewhere()).integer(highest_token_);
    call.parameters.integer(own_version_number());
    return call;
  }

  const std::shared_ptr<PostgresConnection> connection_;
  const Mark mark_;
  std::optional<ServerIdentity> leased_on_;  // by the last lease
  std::string owner_;                        // likewise
  std::vector<std::string> paused_routes_;   // likewise
  Deadline lease_end_ = Deadline::after(milliseconds::zero());
  Deadline idle_from_ = Deadline::after(idle_renewal_after);
  std::optional<Call> whole_renewal_;  // of all rows, while only one of them is up to date
  JobDeferral deferral_;
  MarkDelay mark_delay_;
  std::int64_t highest_token_ = 0;
  std::unique_ptr<Random> random_;
  IdGenerator ids_{system_clock(), *random_};
  bool claim_weighed_ = false;
  HeadProbe heads_;
  DueReader due_;
  RouteLeases routes_;
  RangeCheck ranges_;
  Sweep sweep_;
};

}  // namespace
}  // namespace store::postgres

RelayStore make_postgres_relay_store(PostgresOptions options, const ReadOptions& read) {
  using namespace store::postgres;
  const auto connection = std::make_shared<PostgresConnection>(options, Use::relay);
  auto table = std::make_unique<PostgresStore>(connection, read.mark);
  if (read.source == EventSource::wal) return make_wal_store(connection, std::move(table), read);
  const bool listens = read.source == EventSource::notify || read.source == EventSource::automatic;
  if (!listens) return {std::move(table)};
  return {std::move(table), make_event_listener(std::move(options), read.source)};
}

std::unique_ptr<Store> make_postgres_store(PostgresOptions options) {
  return make_postgres_relay_store(std::move(options), {}).store;
}

}  // namespace postrider
