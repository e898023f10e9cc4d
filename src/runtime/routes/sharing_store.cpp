#include "runtime/routes/sharing_store.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/routes/places.hpp"
#include "core/routes/registration.hpp"
#include "engine/route_member.hpp"
#include "runtime/routes/own_routes.hpp"
#include "runtime/routes/registry_tables.hpp"
#include "runtime/routes/route_log.hpp"
#include "runtime/routes/route_registration.hpp"
#include "runtime/session/privilege_check.hpp"
#include "values/registry_codec.hpp"
#include "values/server_full.hpp"
#include "values/subscriber.hpp"

namespace postrider::runtime {
namespace {

/// It bounds how long a stop or a hand-over waits for a silent database.
constexpr milliseconds leave_timeout{1500};

/// The relay calls it on the thread of its lease calls.
class YieldingRoster final : public Roster {
 public:
  explicit YieldingRoster(const std::optional<engine::RouteMember>& member) : member_(member) {}

  Result<Membership> attend(milliseconds /*valid_for*/, Deadline /*deadline*/) override {
    constexpr std::size_t all_partitions = RouteLeaseRequest::first_number;
    return Membership{0, 1, member_ && member_->leaves_reading() ? 0 : all_partitions};
  }
  void leave() noexcept override {}

 private:
  const std::optional<engine::RouteMember>& member_;
};

class RegisteredStore final : public SharingStore {
 public:
  RegisteredStore(std::unique_ptr<Store> store, const Session& session, RouteSharing sharing)
      : store_(std::move(store)), session_(session), sharing_(std::move(sharing)) {}

  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    auto grant = lease_with_routes(request, deadline);
    if (grant && sharing_.on_ready) sharing_.on_ready();
    return grant;
  }

  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    const auto patience = deadline.remaining();
    is_closing_ ? leave() : prepare_release(leases);
    return store_->release(leases, Deadline::after(patience));
  }

  Result<void> close(const std::function<Result<void>()>& close_relay) override {
    is_closing_ = true;
    auto closed = close_relay();
    leave();
    return closed;
  }

  [[nodiscard]] std::unique_ptr<Roster> yielding_roster() const override {
    return std::make_unique<YieldingRoster>(member_);
  }

  [[nodiscard]] StoreTraits traits() const override { return store_->traits(); }
  /// The leases carry the routes in force instead.
  Result<std::string> stored_routes(Deadline /*deadline*/) override { return std::string(); }
  Result<void> check_schema(Deadline deadline) override { return store_->check_schema(deadline); }
  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    return store_->add(events, deadline);
  }
  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    return store_->add_once(event, key, deadline);
  }
  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    auto batch = store_->claim(request, deadline);
    if (!batch) return batch;
    read_up_to_ = std::max(read_up_to_, last_seen_.last_seq);
    if (!batch->events.empty())
      read_up_to_ = std::max(read_up_to_, batch->events.back().event->seq.value());
    caught_up_at_ = batch->more ? Instant::min() : system_clock().steady();
    return batch;
  }
  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    return store_->due(request, deadline);
  }
  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    return store_->held(request, deadline);
  }
  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    return store_->settle(request, deadline);
  }
  [[nodiscard]] std::unique_ptr<LeaseRenewer> make_lease_renewer() const override {
    return store_->make_lease_renewer();
  }

 private:
  /// A process that may not store its routes must fail before it holds leases.
  Result<engine::RouteMemberOptions> admit(Deadline deadline) {
    POSTRIDER_TRY(check_privileges(session_, "relay", deadline));
    const auto registry = POSTRIDER_TRY(registry_->read(deadline));
    for (auto& each : own_) {
      each.route = core::with_stored_predecessor(registry, std::move(each.route));
      each.starts_from_beginning = std::ranges::contains(sharing_.from_beginning, each.route.name);
    }
    engine::RouteMemberOptions options{own_, route_policy(session_.settings(), sharing_.owner)};
    options.on_look = [this](const RouteRegistry& seen, const core::RouteChanges& changes) {
      last_seen_ = seen;
      log_.follow(seen, changes);
      if (!core::next_transfer(seen)) clear_transfer_failures();
      if (sharing_.on_look) sharing_.on_look(seen);
    };
    options.reads = sharing_.reads;
    options.on_transfer_failed = std::bind_front(&RegisteredStore::report_failed_transfer, this);
    if (!sharing_.loops) options.work_time = session_.settings().relay.store_timeout;
    if (sharing_.owner == program_relays)
      options.policy.withdrawn = withdrawn_routes(session_, registry);
    const auto refusal = core::refusal_of(registry, own_);
    if (refusal && !sharing_.is_reloaded) return refusal_error(*refusal);
    // A plan assumes that the process replaces its like, but workers may differ in their handlers.
    if (sharing_.owner != subscribers_owner) log_.plan(registry, options.policy);
    return options;
  }

  // Its routes send nothing, so `check` fails from the second attempt on. The report expires,
  // because another process may get the transfer going.
  void report_failed_transfer(const std::string& place, Error error) {
    log_.transfer_failed(place, error);
    const auto name = "route_transfer:" + (place.empty() ? "history" : place);
    const auto failures = session_.failures().current();
    if (std::ranges::count(failures, name, &observe::ServiceFailures::Failure::service) > 0)
      error.disposition = Disposition::stop;
    error.message = "Waiting work cannot be moved, so its routes stand still: " + error.message;
    const auto& relay = session_.settings().relay;
    session_.failures().report(name, error, 2 * relay.lease_time + relay.store_timeout);
    failed_transfers_.insert(name);
  }

  void clear_transfer_failures() {
    for (const auto& name : std::exchange(failed_transfers_, {}))
      session_.failures().clear(name);
  }

  /// The leases may keep the only connection that the server allows. The relay then follows the
  /// routes that others store, for as long as its own stay in force. Returns whether they do.
  Result<bool> add_stored_routes(LeaseGrant& grant, Deadline deadline) {
    const auto text = POSTRIDER_TRY(store_->stored_routes(deadline));
    auto registry = last_seen_;
    auto stored = POSTRIDER_TRY(decode_stored_routes(text));
    stored.erase(side_routes_owner);
    POSTRIDER_TRY(decode_registry(stored, encode_route_states(last_seen_), registry));
    const auto view = core::view_of(registry, own_, {});
    const auto has_changed = [&](const RouteHolder& own) {
      const auto& name = own.route.name;
      const bool is_stored = registry.routes.contains(name);
      return last_seen_.routes.contains(name) != is_stored ||
             (own.loops && is_stored && registry.routes.at(name).owes_jobs &&
              !core::is_reserved_from(registry.routes.at(name)));
    };
    view.add_to(grant);
    return view.suspended.empty() && std::ranges::none_of(own_, has_changed);
  }

  // If this fails, the entry ends with the leases or with its term, as after a crash.
  void leave() {
    if (!member_ || !is_reachable_) return;
    // Under traffic, some events always arrive between the last read and the stop.
    const bool has_kept_up = reads_all_ && caught_up_at_ + session_.settings().relay.lease_time >
                                               system_clock().steady();
    static_cast<void>(
        member_->leave(Deadline::after(leave_timeout), has_kept_up ? read_up_to_ : highest_seq));
  }

  // If this fails, the process looks dead until its next lease call. That loses nothing, whereas
  // keeping the leases of a relay that cannot work would stop all others.
  void prepare_release(std::span<const Lease> leases) {
    if (member_)
      static_cast<void>(member_->prepare_release(leases, Deadline::after(leave_timeout)));
  }

  Result<LeaseGrant> lease_with_routes(const LeaseRequest& request, Deadline deadline) {
    if (!member_) {
      auto options = POSTRIDER_TRY(admit(deadline));
      member_.emplace(*registry_, system_clock(), std::move(options));
    }
    std::optional<LeaseGrant> taken;
    const auto take = [&](const LeaseRequest& limited) {
      auto leased = lease_unlocked(limited, deadline);
      taken = leased ? std::optional(*leased) : std::nullopt;
      return leased;
    };
    auto grant = member_->lease(request, take, deadline);
    is_reachable_ = grant.ok();
    reads_all_ = grant && grant->foreign.empty() && !grant->leases.empty();
    if (!grant && taken && is_server_full(grant.error())) {
      const bool goes_on = POSTRIDER_TRY(add_stored_routes(*taken, deadline));
      if (goes_on) grant = *std::move(taken);
    }
    if (grant) sharing_.on_grant(request.owner, *grant);
    return grant;
  }

  // A store skips partitions that an operator's change has locked. A loop gets them at its next
  // renewal, but a single pass would end as if there were nothing to do.
  Result<LeaseGrant> lease_unlocked(const LeaseRequest& request, Deadline deadline) {
    auto grant = store_->lease(request, deadline);
    if (!grant || sharing_.loops || request.at_most == 0 || !grant->leases.empty() ||
        !grant->foreign.empty())
      return grant;
    const auto wait = [](Tables& tables) {
      return tables.values<std::int64_t>("stored_routes_lock");
    };
    POSTRIDER_TRY(transact(*session_.backend().database(), deadline, wait));
    return store_->lease(request, deadline);
  }

  const std::unique_ptr<Store> store_;
  const Session& session_;
  const RouteSharing sharing_;
  std::vector<RouteHolder> own_ = own_routes(session_, sharing_.owner, sharing_.loops);
  const std::unique_ptr<engine::RouteRegistryStore> registry_ =
      registry_store_of(session_, sharing_.owner);
  RouteLog log_{sharing_.log, own_, sharing_.loops};
  std::optional<engine::RouteMember> member_;
  RouteRegistry last_seen_;
  std::set<std::string> failed_transfers_;
  std::int64_t read_up_to_ = 0;
  Instant caught_up_at_ = Instant::min();  ///< when the last read, if any, reached the end
  bool reads_all_ = false;
  bool is_reachable_ = false;
  std::atomic<bool> is_closing_ = false;
};

}  // namespace

std::unique_ptr<SharingStore> sharing_routes(std::unique_ptr<Store> store, const Session& session,
                                             RouteSharing sharing) {
  return std::make_unique<RegisteredStore>(std::move(store), session, std::move(sharing));
}

}  // namespace postrider::runtime
