#include "runtime/routes/sharing_store.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/routes/backfill.hpp"
#include "runtime/routes/destinations.hpp"
#include "runtime/routes/namesakes.hpp"
#include "runtime/routes/route_places.hpp"
#include "runtime/routes/route_versions.hpp"
#include "runtime/routes/stored_routes.hpp"
#include "runtime/routes/trial_pass.hpp"
#include "runtime/upgrade/upgrade.hpp"

namespace postrider::runtime {
namespace {

Result<std::int64_t> database_ms(Tables& tables) {
  const auto now = POSTRIDER_TRY(tables.now());
  return std::chrono::floor<milliseconds>(now.time_since_epoch()).count();
}

struct LeaseHolders {
  std::vector<Lease> own;
  std::set<std::string> others;

  explicit LeaseHolders(const LeaseGrant& grant) {
    for (const auto& each : grant.leases)
      own.push_back(each.lease);
    for (const auto& each : grant.foreign)
      others.insert(each.owner);
  }
  [[nodiscard]] bool has_no_partition() const {
    return std::ranges::all_of(own, [](const Lease& each) { return !each.route.empty(); });
  }
  bool operator==(const LeaseHolders&) const = default;
};

class SharingStore final : public Store {
 public:
  SharingStore(std::unique_ptr<Store> store, const Session& session, RouteSharing sharing)
      : store_(std::move(store)), session_(session), sharing_(std::move(sharing)) {
    for (const auto& each : session.settings().routes) {
      routes_.push_back(each.route);
      if (auto digest = destination_digest(each); !digest.empty() && !is_trial_)
        destinations_[each.route.name] = std::move(digest);
    }
  }

  // The routes are read after the lease, so any later change has outdated its tokens.
  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    // A process that cannot store its routes must fail before it holds leases.
    if (lease_owner_.empty()) {
      if (!POSTRIDER_TRY(upgrade::complete(session_, deadline))) return stand_by(request, deadline);
      POSTRIDER_TRY(read_and_store(deadline));
      POSTRIDER_TRY(finish_backfill(deadline));
      lease_owner_ = request.owner;
    }
    auto grant = POSTRIDER_TRY(lease_unlocked(request, deadline));
    sharing_.on_grant(request.owner, grant);
    const LeaseHolders holders(grant);
    if (holders == known_ && !reads_at_.passed() &&
        !(holders.has_no_partition() && watches_at_.passed()))
      return grant;

    POSTRIDER_TRY(read_and_store(deadline));
    POSTRIDER_TRY(follow_versions(deadline));
    grant.shared_routes = routes_of_others();
    add_versions(*grant.shared_routes);
    warn_of_redefinitions();
    warn_of_namesakes();
    known_.emplace(grant);
    return grant;
  }

  [[nodiscard]] StoreTraits traits() const override { return store_->traits(); }
  Result<void> check_schema(Deadline deadline) override { return store_->check_schema(deadline); }
  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    return store_->add(events, deadline);
  }
  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    return store_->add_once(event, key, deadline);
  }
  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    return store_->release(leases, deadline);
  }
  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    return store_->claim(request, deadline);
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
  using Change = Result<void> (SharingStore::*)(Tables&, StoredRoutes&);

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
    POSTRIDER_TRY(transact(*session_.backend().saga_store(), deadline, wait));
    return store_->lease(request, deadline);
  }

  /// Takes nothing, and only reports who holds the leases.
  Result<LeaseGrant> stand_by(LeaseRequest request, Deadline deadline) {
    request.at_most = 0;
    request.routes.reset();
    return store_->lease(request, deadline);
  }

  [[nodiscard]] bool should_store() const {
    const bool has_app =
        sharing_.owner != program_relays || stored_.size() > stored_.count(program_relays);
    if (is_trial_ && (!has_app || is_set_aside(routes_))) return false;
    const auto own = stored_.find(sharing_.owner);
    // A later start may redefine a route, but one that is forgotten too early comes back.
    return !has_stored_ || std::ranges::any_of(routes_, [&](const Route& route) {
      return !of_handlers_.contains(route.name) &&
             (own == stored_.end() || !has_route(own->second.routes, route.name));
    });
  }

  Result<void> read(Deadline deadline) {
    const auto text = POSTRIDER_TRY(store_->stored_routes(deadline));
    stored_ = POSTRIDER_TRY(decode_stored_routes(text));
    known_.reset();
    reads_at_ = Deadline::after(absence_check_interval(session_.settings()));
    // Only the owners of partitions learn of a change from their tokens.
    watches_at_ = Deadline::after(2 * lease_time());
    return {};
  }

  // A restart with the same routes takes no lock.
  Result<void> read_and_store(Deadline deadline) {
    POSTRIDER_TRY(read(deadline));
    if (!should_store()) return {};
    auto wanted = stored_;
    merge_own_routes(wanted);
    has_stored_ = encode_stored_routes(wanted) == encode_stored_routes(stored_);
    return has_stored_ ? Result<void>() : change(&SharingStore::store_own_routes, deadline);
  }

  [[nodiscard]] milliseconds lease_time() const { return session_.settings().relay.lease_time; }

  Result<VersionTerm> version_term(Tables& tables) const {
    return VersionTerm{POSTRIDER_TRY(database_ms(tables)), 6 * lease_time()};
  }

  /// A single pass ends too soon to keep a version in force.
  [[nodiscard]] std::vector<Route> defended_routes() const {
    return sharing_.loops ? routes_ : std::vector<Route>();
  }

  Result<void> follow_versions(Deadline deadline) {
    if (!have_versions(stored_, sharing_.owner, defended_routes())) return {};
    Tables tables(session_.backend().table_reader(), deadline.remaining());
    auto wanted = stored_;
    POSTRIDER_TRY(update_own_versions(tables, wanted));
    if (encode_stored_routes(wanted) != encode_stored_routes(stored_))
      POSTRIDER_TRY(change(&SharingStore::update_own_versions, deadline));
    reads_at_ = Deadline::after(lease_time());
    return {};
  }

  Result<void> update_own_versions(Tables& tables, StoredRoutes& stored) {
    update_versions(stored, sharing_.owner, defended_routes(), POSTRIDER_TRY(version_term(tables)));
    return {};
  }

  // Sending before the end would let newer events overtake.
  Result<void> finish_backfill(Deadline deadline) {
    const auto pause_at = Deadline::after(deadline.remaining() / 2);
    while (stored_.contains(sharing_.owner) &&
           !stored_.at(sharing_.owner).backfill.routes.empty()) {
      if (pause_at.passed()) {
        return Error{ErrorCode::busy, Disposition::retry,
                     "the first relay of this database is still collecting the events that C++ "
                     "apps have routed. Keep it running, or run it again.",
                     "routes", ""};
      }
      POSTRIDER_TRY(change(&SharingStore::backfill_page, deadline));
    }
    return {};
  }

  Result<void> backfill_page(Tables& tables, StoredRoutes& stored) {
    return advance_backfill(tables, stored[sharing_.owner]);
  }

  Result<void> change(Change how, Deadline deadline) {
    const auto work = [&](Tables& tables) {
      return change_stored_routes(
          tables, [&](auto& stored) { return (this->*how)(tables, stored); }, lease_owner_);
    };
    stored_ = POSTRIDER_TRY(transact(*session_.backend().saga_store(), deadline, work));
    has_stored_ = true;
    return {};
  }

  Result<void> store_own_routes(Tables& tables, StoredRoutes& stored) {
    if (sharing_.owner != program_relays) {
      POSTRIDER_TRY(add_last_relay(tables, stored));
    } else if (lease_owner_.empty() && precedes_relay(stored)) {
      stored[program_relays].backfill = POSTRIDER_TRY(plan_backfill(tables, stored, routes_));
    }
    if (lease_owner_.empty()) POSTRIDER_TRY(prepare_redefinitions(tables, stored));
    merge_own_routes(stored);
    return {};
  }

  Result<void> prepare_redefinitions(Tables& tables, StoredRoutes& stored) const {
    POSTRIDER_TRY(agree_with_namesakes(stored, sharing_.owner, routes_));
    auto& group = stored[sharing_.owner];
    for (const auto& old : group.routes) {
      const auto own = std::ranges::find(routes_, old.name, &Route::name);
      if (own == routes_.end() || are_stored_alike(*own, old)) continue;
      if (own->job && !old.job) POSTRIDER_TRY(refuse_if_owed(tables, old.name));
      if (!POSTRIDER_TRY(may_have_process(tables, old.name))) continue;
      const auto term = POSTRIDER_TRY(version_term(tables));
      keep_version(group, old, term);
      if (sharing_.loops) keep_version(group, *own, term);
    }
    return {};
  }

  void merge_own_routes(StoredRoutes& stored) {
    auto& group = stored[sharing_.owner];
    auto& own = group.routes;
    // A route that has moved to another service keeps its place there.
    const auto has_moved = [&](const Route& old) {
      return sharing_.loops && lease_owner_.empty() &&
             std::ranges::any_of(stored, [&](const auto& each) {
               return each.first != sharing_.owner && has_route(each.second.routes, old.name);
             });
    };
    std::erase_if(own,
                  [&](const Route& old) { return has_route(routes_, old.name) || has_moved(old); });
    for (const auto& route : routes_) {
      const auto feeds_handlers = [&](const auto& each) {
        return each.second.has_handlers() && has_route(each.second.routes, route.name);
      };
      if (std::ranges::any_of(stored, feeds_handlers)) of_handlers_.insert(route.name);
      if (!of_handlers_.contains(route.name)) own.push_back(route);
    }
    std::ranges::sort(own, {}, &Route::name);
    std::erase_if(group.destinations, [&](const auto& each) {
      return destinations_.contains(each.first) || !has_route(own, each.first);
    });
    group.destinations.insert(destinations_.begin(), destinations_.end());
    std::erase_if(group.never_lapse, [&](const std::string& name) {
      return (has_route(routes_, name) && !is_trial_) || !has_route(own, name);
    });
    for (const auto& route : routes_) {
      if (session_.settings().removed_routes.count() == 0) group.never_lapse.insert(route.name);
    }
  }

  // An older replica has its handlers' routes too, but with fewer types.
  [[nodiscard]] std::vector<Route> routes_of_others() const {
    std::vector<Route> others;
    for (const auto& [owner, group] : stored_) {
      for (const auto& route : group.routes) {
        if (group.has_handlers() || !has_route(routes_, route.name)) others.push_back(route);
      }
    }
    return others;
  }

  void add_versions(std::vector<Route>& shared) const {
    for (const auto& [owner, group] : stored_) {
      for (auto& version : versions_in_force(group)) {
        const auto own = std::ranges::find(routes_, version.name, &Route::name);
        if (own == routes_.end() || own->job.has_value() == version.job.has_value())
          shared.push_back(std::move(version));
      }
    }
  }

  void warn_of_redefinitions() {
    const auto group = stored_.find(sharing_.owner);
    if (!has_stored_ || group == stored_.end()) return;
    std::set<std::string> redefined;
    for (const auto& [version, until_ms] : group->second.versions) {
      const auto own = std::ranges::find(routes_, version.name, &Route::name);
      if (own == routes_.end() || have_same_filter(*own, version) ||
          !redefined.insert(version.name).second || redefined_.contains(version.name))
        continue;
      warn("route_redefined", version.name,
           "another process has a different filter for this route. While both run, the route takes "
           "the events of either filter. If they are different routes, rename one.");
    }
    redefined_ = std::move(redefined);
    for (const auto& [route, digest] : group->second.destinations) {
      const auto own = destinations_.find(route);
      if (own == destinations_.end() || own->second == digest || !warned_.insert(digest).second)
        continue;
      warn("route_redefined", route,
           "another process has started with a different destination for this route, and each "
           "event goes to only one of them. If they are different routes, rename one.");
    }
  }

  void warn_of_namesakes() {
    for (const auto& each : name_conflicts(stored_)) {
      if (!has_route(routes_, each.route) || !warned_.insert(each.route).second) continue;
      warn("route_name_shared", each.route,
           fmt::format("'{}' and '{}' have this route with a different {}, so one of them misses "
                       "events. Rename one.",
                       each.owner, each.other_owner, each.difference));
    }
  }

  void warn(std::string_view kind, const std::string& route, const std::string& detail) const {
    if (sharing_.log != nullptr)
      sharing_.log->write(Severity::warning, kind, {{"route", route}, {"detail", detail}});
  }

  const std::unique_ptr<Store> store_;
  const Session& session_;
  const RouteSharing sharing_;
  const bool is_trial_ = is_trial_pass(session_, sharing_.loops);
  std::vector<Route> routes_;
  std::map<std::string, std::string> destinations_;
  StoredRoutes stored_;
  std::optional<LeaseHolders> known_;
  std::set<std::string> of_handlers_;  ///< An app has stored these of `routes_` itself.
  std::string lease_owner_;            ///< It is empty until the first lease.
  bool has_stored_ = false;
  Deadline reads_at_ = Deadline::after(milliseconds(0));
  Deadline watches_at_ = reads_at_;
  std::set<std::string> redefined_;
  std::set<std::string> warned_;
};

}  // namespace

std::unique_ptr<Store> sharing_routes(std::unique_ptr<Store> store, const Session& session,
                                      RouteSharing sharing) {
  return std::make_unique<SharingStore>(std::move(store), session, std::move(sharing));
}

}  // namespace postrider::runtime
