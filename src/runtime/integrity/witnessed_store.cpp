#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/integrity/parts.hpp"
#include "runtime/integrity/witnesses.hpp"

namespace postrider::integrity {
namespace {

constexpr milliseconds backlog_note_interval = std::chrono::seconds(30);
constexpr milliseconds backlog_note_timeout{1000};

/// An event that was sent leaves no row. So the witness of a publishing route holds the sum of the
/// fencing tokens, and counts only while that shows that no other relay can have sent the event.
/// The relay makes one call at a time, so no settle comes between a read here and its write.
class WitnessedStore final : public Store {
 public:
  WitnessedStore(std::unique_ptr<Store> inner, const runtime::Session& session)
      : inner_(std::move(inner)), session_(session) {}

  Result<LeaseGrant> lease(const LeaseRequest& request, Deadline deadline) override {
    // A new lease voids the witnesses, so what they show is recorded first.
    if (owner_.empty()) static_cast<void>(judge());
    owner_ = request.owner;
    auto grant = inner_->lease(request, deadline);
    if (!grant) return grant;
    if (grant->routes) behind_.insert(grant->routes->owed.begin(), grant->routes->owed.end());
    if (const auto now = system_clock().steady(); !behind_.empty() && now >= note_at_) {
      note_at_ = now + backlog_note_interval;
      static_cast<void>(note());
    }
    return grant;
  }

  Result<SettleResult> settle(const SettleRequest& request, Deadline deadline) override {
    for (const auto& event : request.cleared) {
      const auto noted = noted_.find(event.route);
      if (noted == noted_.end() || !noted->second.contains(event.seq.value())) continue;
      POSTRIDER_TRY(unless_unavailable(
          transact(*session_.backend().database(), deadline, [&](Tables& tables) {
            return tables.execute("witness_withdraw", {{":name", event.route}});
          })));
      noted_.erase(noted);
      behind_.insert(event.route);
    }
    for (const auto& event : request.owed)
      behind_.insert(event.route);
    has_stored_rows_ = has_stored_rows_ || !request.deliveries.empty();
    return inner_->settle(request, deadline);
  }

  Result<void> release(std::span<const Lease> leases, Deadline deadline) override {
    POSTRIDER_TRY(inner_->release(leases, deadline));
    for (const auto& [route, seqs] : noted_)
      behind_.insert(route);
    if (!behind_.empty() || has_stored_rows_) static_cast<void>(note());
    return {};
  }

  [[nodiscard]] StoreTraits traits() const override { return inner_->traits(); }
  Result<void> check_schema(Deadline deadline) override { return inner_->check_schema(deadline); }
  Result<std::vector<EventId>> add(std::span<const NewEvent> events, Deadline deadline) override {
    return inner_->add(events, deadline);
  }
  Result<EventId> add_once(const NewEvent& event, const IdempotencyKey& key,
                           Deadline deadline) override {
    return inner_->add_once(event, key, deadline);
  }
  Result<ClaimedBatch> claim(const ClaimRequest& request, Deadline deadline) override {
    return inner_->claim(request, deadline);
  }
  Result<DueBatch> due(const DueRequest& request, Deadline deadline) override {
    return inner_->due(request, deadline);
  }
  Result<HeldBatch> held(const HeldRequest& request, Deadline deadline) override {
    return inner_->held(request, deadline);
  }
  [[nodiscard]] std::unique_ptr<LeaseRenewer> make_lease_renewer() const override {
    return inner_->make_lease_renewer();
  }
  Result<std::string> stored_routes(Deadline deadline) override {
    return inner_->stored_routes(deadline);
  }

 private:
  Result<Evidence> judge() {
    auto evidence = POSTRIDER_TRY(read_evidence(session_, backlog_note_timeout));
    POSTRIDER_TRY(judge_witnesses(session_, evidence, true));
    return evidence;
  }

  Result<void> note() {
    auto evidence = POSTRIDER_TRY(judge());
    std::vector<Witness> chosen;
    if (evidence.may_read_witnesses) {
      chosen = POSTRIDER_TRY(choose_witnesses(session_, evidence.tables, subject::deliveries));
      POSTRIDER_TRY(choose_backlogs(evidence, chosen));
    }
    POSTRIDER_TRY(store_witnesses(session_, evidence, chosen));
    for (const auto& witness : chosen) {
      const auto noted = noted_.find(witness.name);
      if (witness.subject == subject::owed && noted != noted_.end())
        noted->second = {witness.last_seq};
    }
    behind_.clear();
    has_stored_rows_ = false;
    return {};
  }

  Result<void> choose_backlogs(Evidence& evidence, std::vector<Witness>& chosen) {
    if (behind_.empty()) return {};
    auto& tables = evidence.tables;
    // They are read first, so that every later change of a lease or a route voids the witness.
    const auto tokens = POSTRIDER_TRY(tables.first<std::int64_t>("witness_tokens"));
    const auto routes = POSTRIDER_TRY(evidence.read_settled_routes());
    for (const auto& name : behind_) {
      const auto aged = routes.find(name);
      if (aged == routes.end()) continue;
      const auto rows = POSTRIDER_TRY(tables.select<std::int64_t, std::int64_t, std::string, bool>(
          "witness_choose_owed", {{":route", name}, {":owner", owner_}}));
      const bool makes_jobs = aged->second.route.job.has_value();
      for (const auto& [first_seq, last_seq, id, others_may_send] : rows) {
        if (others_may_send && !makes_jobs) continue;
        chosen.push_back({std::string(subject::owed), name, first_seq, last_seq, id,
                          makes_jobs ? "" : std::to_string(tokens.value_or(0))});
        if (!makes_jobs) noted_[name].insert(last_seq);
      }
    }
    return {};
  }

  const std::unique_ptr<Store> inner_;
  const runtime::Session& session_;
  std::string owner_;
  std::set<std::string> behind_;  // the routes whose backlog may have changed since the last note
  /// The events that may be the witness of each route. A write that has failed may have committed.
  std::map<std::string, std::set<std::int64_t>> noted_;
  bool has_stored_rows_ = false;
  Instant note_at_ = Instant::min();
};

}  // namespace

std::unique_ptr<Store> witnessing_backlogs(std::unique_ptr<Store> store,
                                           const runtime::Session& session) {
  return std::make_unique<WitnessedStore>(std::move(store), session);
}

}  // namespace postrider::integrity
