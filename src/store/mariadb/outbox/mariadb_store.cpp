#include <optional>
#include <utility>

#include <postrider/store/mariadb.hpp>

#include "store/common/brief_lock_waits.hpp"
#include "store/common/finders/deferred_jobs.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/mariadb/outbox/mariadb_claim.hpp"
#include "store/mariadb/outbox/mariadb_due.hpp"
#include "store/mariadb/outbox/mariadb_lease.hpp"
#include "store/mariadb/outbox/mariadb_settle.hpp"
#include "store/mariadb/outbox/mariadb_sweep.hpp"
#include "store/sql/outbox/route_leases.hpp"
#include "store/sql/outbox/route_reading.hpp"
#include "store/sql/outbox/writing.hpp"
#include "store/sql/schema.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

class MariadbStore final : public Store {
 public:
  explicit MariadbStore(MariadbOptions options)
      : connection_(std::move(options)),
        session_lock_(static_cast<std::int32_t>(system_random()->next() & 0x7fffffffU)) {
    // A relay that falls silent inside a settle would keep standbys off its partitions for hours.
    connection_.limit_silence_in_transactions(10);
  }

  StoreTraits traits() const override {
    return {"mariadb", connection_.options().partitions, true, true, true};
  }

  Result<void> check_schema(Deadline deadline) override {
    if (auto opened = connection_.ready(deadline); !opened) return opened;
    return compare_schema(connection_);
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
    has_session_ = connection_.keep_session_for_leases();
    auto grant = renew_or_take(request, deadline);
    const bool continues = grant && renewed_in_ == session_state();
    idle_renewals_ = continues ? idle_renewals_ + 1 : 0;
    renewed_in_ = grant ? std::optional(session_state()) : std::nullopt;
    if (!grant) return grant;
    last_lease_ = request;
    return routes_.add_to(*std::move(grant), connection_, request, deadline);
  }

  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    if (leases.empty()) return {};
    if (auto released = release_route_leases(connection_, leases, deadline); !released)
      return released;
    renewed_in_.reset();
    return connection_.write(deadline, [&]() -> Result<void> {
      // The one row that was renewed may be among those that are given up.
      if (idle_renewals_ > 0) {
        last_lease_.at_most = 0;
        const auto renewed = take_leases(connection_, last_lease_, held_lock(), Renewal::all_rows);
        if (!renewed) return renewed.error();
      }
      return release_leases(connection_, leases);
    });
  }

  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    if (auto opened = connection_.ready(deadline); !opened) return opened.error();
    MariadbSweptTable table(connection_, {request.settled, request.partitions});
    auto* tail = sweep_.expects_tail(request) ? &table : nullptr;
    return sweep_.claim(request, table, [&](const ClaimRequest& asked) {
      return ClaimReader(connection_, asked, std::exchange(tail, nullptr)).read(deadline);
    });
  }

  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    if (auto opened = connection_.ready(deadline); !opened) return opened.error();
    return read_due(connection_, due_, request);
  }

  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    if (auto opened = connection_.ready(deadline); !opened) return opened.error();
    if (request.owed) return read_owed(connection_, request, deadline);
    return read_held(connection_, request);
  }

  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    renewed_in_.reset();
    // Whatever follows a failure goes by rows: `write` repeats a conflict, and the caller repeats a
    // commit in doubt, whose events may all be routed.
    auto settled = deferral_.settle(request, [&](const SettleRequest& asked, bool brief) {
      const BriefLockWaits waits(connection_, brief);
      return connection_.write(deadline, [&] {
        return apply_settle(connection_, asked, std::exchange(marking_, Marking::by_rows));
      });
    });
    due_.on_settle(request, settled.ok());
    if (settled) marking_ = Marking::by_runs;
    return settled;
  }

  Result<std::string> stored_routes(Deadline deadline) override {
    return stored_routes_of(connection_, deadline);
  }

  std::unique_ptr<LeaseRenewer> make_lease_renewer() const override {
    return make_renewer(connection_.options());
  }

 private:
  /// The session's number, and whether it holds the lock.
  using SessionState = std::pair<std::int64_t, bool>;

  [[nodiscard]] SessionState session_state() const {
    return {connection_.session(), held_session_ == connection_.session()};
  }

  [[nodiscard]] bool uses_lock() const { return has_session_ && !connection_.peers().may_write(); }

  [[nodiscard]] std::optional<std::int32_t> held_lock() const {
    return session_state().second ? std::optional(session_lock_) : std::nullopt;
  }

  /// A caller that supplies the time gets leases that end exactly when it has asked. A takeover on
  /// another node conflicts only with the rows that a renewal has changed.
  [[nodiscard]] Renewal renewal_for(const LeaseRequest& request) const {
    if (renewed_in_ != session_state() || connection_.peers().may_write()) return Renewal::all_rows;
    return idle_renewals_ >= 3 && !request.now ? Renewal::seldom : Renewal::one_row;
  }

  Result<LeaseGrant> renew_or_take(const LeaseRequest& request, Deadline deadline) {
    if (auto opened = connection_.ready(deadline); !opened) return opened.error();
    if (const auto lock = held_lock(); lock || !uses_lock()) {
      auto renewed = renew_leases(connection_, request, lock, renewal_for(request));
      // A transaction is repeated after a deadlock.
      if (!renewed && renewed.error().code != ErrorCode::conflict) return renewed.error();
      if (auto grant = renewed ? *std::move(renewed) : std::nullopt) return *std::move(grant);
    }
    return connection_.write(deadline, [&]() -> Result<LeaseGrant> {
      if (auto asked = hold_session(); !asked) return asked.error();
      return take_leases(connection_, request, held_lock(), renewal_for(request));
    });
  }

  /// Others see at once when this session is gone. While an earlier one of ours is not gone yet,
  /// the lease goes by its time alone. It always does where other nodes would not see the lock.
  Result<void> hold_session() {
    if (held_session_ == connection_.session() || !uses_lock()) return {};
    auto lock = connection_.query(sql::store_mariadb::partitions_hold_session);
    lock.bind(":session_lock", std::int64_t{session_lock_});
    if (lock.next() && lock.integer(0) == 1) held_session_ = connection_.session();
    auto asked = lock.result();
    return !asked && asked.error().code == ErrorCode::unsupported ? Result<void>() : asked;
  }

  MariadbConnection connection_;
  std::int32_t session_lock_;
  bool has_session_ = false;
  Sweep sweep_;
  DueFinder due_;
  RouteLeases routes_;
  JobDeferral deferral_;
  Marking marking_ = Marking::by_runs;
  std::int64_t held_session_ = 0;           ///< the one that holds the lock
  std::optional<SessionState> renewed_in_;  ///< none after a settle, a release or an error
  std::int64_t idle_renewals_ = 0;
  LeaseRequest last_lease_;
  OutboxIds ids_;
};

}  // namespace
}  // namespace store::mariadb

std::unique_ptr<Store> make_mariadb_store(MariadbOptions options) {
  return std::make_unique<store::mariadb::MariadbStore>(std::move(options));
}

}  // namespace postrider
