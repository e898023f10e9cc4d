#include "simulator/mutants.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <variant>

#include "base/assert.hpp"

namespace postrider::simulation {
namespace {

namespace input = core::input;
using testing::Tables;

void take_unknown_for_confirmed(core::Input& given) {
  auto* const arrived = std::get_if<input::Outcomes>(&given);
  if (arrived == nullptr) return;
  for (auto& [attempt, outcome] : arrived->outcomes) {
    if (outcome.kind == OutcomeKind::unknown) outcome = Outcome::confirmed();
  }
}

void confirm_whole_run(core::Input& given) {
  auto* const arrived = std::get_if<input::Outcomes>(&given);
  if (arrived == nullptr) return;
  for (auto& answer : arrived->outcomes)
    answer.outcome.followers = Route::most_window;
}

void forget_open_heads(core::Input& given) {
  if (auto* claimed = std::get_if<input::Claimed>(&given)) claimed->batch.open_heads.clear();
}

void forget_delays(core::Input& given) {
  auto* const claimed = std::get_if<input::Claimed>(&given);
  if (claimed == nullptr) return;
  for (auto& event : claimed->batch.events)
    event.delay.reset();
}

void forget_held(core::Input& given) {
  if (auto* took = std::get_if<input::TookHeld>(&given)) took->batch = {};
}

void forget_overdue(core::Input& given) {
  auto* const took = std::get_if<input::TookDue>(&given);
  if (took == nullptr) return;
  std::erase_if(took->batch.deliveries, [](const DueDelivery& due) { return due.overdue; });
}

void forget_crashes(core::Input& given) {
  auto* const leased = std::get_if<input::Leased>(&given);
  if (leased == nullptr) return;
  for (auto& lease : leased->grant.leases)
    lease.suspicion = {};
}

void prolong_lease(core::Input& given) {
  if (auto* leased = std::get_if<input::Leased>(&given)) {
    leased->asked_at += std::chrono::seconds(1);
  }
}

void assume_commit(core::Input& given) {
  const auto* const failed = std::get_if<input::StoreFailed>(&given);
  if (failed != nullptr && failed->error.code == ErrorCode::commit_unknown)
    given = input::Settled{};
}

// While a route is throttled, the relay neither reads other messages nor blames this one.
void keep_the_same_probe(core::Input& given) {
  auto* const arrived = std::get_if<input::Outcomes>(&given);
  if (arrived == nullptr) return;
  for (auto& [attempt, outcome] : arrived->outcomes) {
    if (outcome.kind == OutcomeKind::unavailable) outcome = Outcome::throttled({}, "");
  }
}

void ignore_stop(core::Input& given) {
  if (std::holds_alternative<input::Stop>(given)) given = input::Tick{};
}

void cut_stored_payloads(core::Input& given) {
  auto* const took = std::get_if<input::TookDue>(&given);
  if (took == nullptr) return;
  for (auto& due : took->batch.deliveries) {
    auto cut = std::make_shared<Event>(*due.event);
    cut->payload = cut->payload.substr(0, large_payload_bytes - 1);
    due.event = cut;
  }
}

void pause_after_takeover(SettleRequest& request, Tables& tables) {
  const auto is_lost = [&](const Lease& lease) {
    return lease.token != tables.partition(lease.partition).token;
  };
  if (std::ranges::none_of(request.leases, is_lost)) return;
  request = {};
  request.throttles = {{"a", milliseconds(1)}};
}

void never_make_room(RelayOptions& options) {
  options.settle_patience = std::chrono::hours(1);
}

void count_events_only(RelayOptions& options) {
  options.batch_bytes = RelayOptions().batch_bytes;
}

void ignore_tokens(SettleRequest& request, Tables& tables) {
  for (auto& lease : request.leases)
    lease.token = tables.partition(lease.partition).token;
}

void mark_the_newest(SettleRequest& request, Tables& tables) {
  if (!request.mark || tables.events().empty()) return;
  // Both kinds of mark begin with the position.
  auto text = request.mark->text();
  text.replace(0, text.find(';'), std::to_string(tables.events().rbegin()->first.value()));
  request.mark = ReadMark(text);
}

void skip_comparison(SettleRequest& request, Tables& tables) {
  for (auto& update : request.updates) {
    const auto* const row = tables.find_delivery(update.id);
    if (row == nullptr) continue;
    update.expected_status = row->status;
    update.expected_dispatch_id = row->dispatch_id;
  }
}

void retry_at_once(SettleRequest& request, Tables& /*tables*/) {
  for (auto& update : request.updates)
    update.available_in = {};
}

void drop_late_rows(SettleRequest& request, Tables& /*tables*/) {
  std::erase_if(request.deliveries,
                [](const NewDelivery& row) { return row.status == DeliveryStatus::dispatched; });
}

void drop_jobs(SettleRequest& request, Tables& /*tables*/) {
  std::erase_if(request.deliveries, [](const NewDelivery& row) { return row.job.has_value(); });
}

void purge_by_age(const PurgeRequest& request, Tables& tables) {
  for (const auto& [seq, row] : std::map(tables.events())) {
    if (row.routed_at && *row.routed_at + request.older_than < request.now) tables.erase_event(seq);
  }
}

RouteGrant* route_grant_in(core::Input& given) {
  auto* const leased = std::get_if<input::Leased>(&given);
  return leased != nullptr && leased->grant.routes ? &*leased->grant.routes : nullptr;
}

void forget_owed_routes(core::Input& given) {
  if (auto* grant = route_grant_in(given)) grant->owed.clear();
}

void forget_route_leases(core::Input& given) {
  if (auto* grant = route_grant_in(given)) grant->leased.clear();
}

void forget_stored_routes(core::Input& given) {
  if (auto* leased = std::get_if<input::Leased>(&given)) leased->grant.shared_routes.reset();
}

void owe_in_any_order(core::Input& given) {
  auto* const leased = std::get_if<input::Leased>(&given);
  if (leased == nullptr || !leased->grant.shared_routes) return;
  for (auto& route : *leased->grant.shared_routes)
    route.order = Order::none;
}

void rejoin_after_one_page(core::Input& given) {
  if (auto* took = std::get_if<input::TookHeld>(&given)) took->batch.more_after.reset();
}

void forget_heads_of_owed(core::Input& given) {
  if (auto* took = std::get_if<input::TookHeld>(&given)) took->batch.open_heads.clear();
}

void ignore_route_tokens(SettleRequest& request, Tables& tables) {
  for (auto& lease : request.leases) {
    if (lease.route.empty()) continue;
    auto& row = tables.routes().leases.at(lease.route);
    lease.token = row.token;
    if (row.owner.empty()) row.owner = "nobody";  // The store also refuses a lease that is free.
  }
}

void clear_up_to_last(SettleRequest& request, Tables& tables) {
  for (const auto& event : request.cleared)
    std::erase_if(tables.routes().owed[event.route], [&](Seq seq) { return seq < event.seq; });
}

void purge_owed_too(const PurgeRequest& /*request*/, Tables& tables) {
  for (const auto& [route, owed] : tables.routes().owed) {
    if (!owed.empty() && tables.events().contains(*owed.begin())) tables.erase_event(*owed.begin());
  }
}

constexpr auto mutants_of_routes = std::to_array<Mutant>({
    {.name = "backlog_unknown_at_takeover", .input = forget_owed_routes},
    {.name = "route_lease_ignored", .input = forget_route_leases},
    {.name = "stored_routes_ignored", .input = forget_stored_routes},
    {.name = "owed_before_predecessor", .input = owe_in_any_order},
    {.name = "rejoined_too_early", .input = rejoin_after_one_page},
    {.name = "owed_passes_retry", .input = forget_heads_of_owed},
    {.name = "owed_not_stored",
     .settle = [](SettleRequest& request, Tables&) { request.owed.clear(); }},
    {.name = "owed_cleared_as_range", .settle = clear_up_to_last},
    {.name = "no_route_fence", .settle = ignore_route_tokens},
    {.name = "unsettled_owed_skipped",
     .owed = [](OwedRequest& request) { request.unsettled.clear(); }},
    {.name = "owed_event_purged", .purge = purge_owed_too},
});

constexpr auto mutants_of_filters = std::to_array<Mutant>({
    {.name = "filter_ignored", .route = [](Route& route) { route.events = {"*"}; }},
    {.name = "job_before_predecessor", .job = [](JobPolicy& job) { job.serial_key.clear(); }},
});

constexpr Mutant none{};

// Each is described in docs/internals/simulator.md.
constexpr auto mutants = std::to_array<Mutant>({
    {.name = "pipelined_aggregate", .route = [](Route& route) { route.order = Order::none; }},
    {.name = "dead_letter_skipped",
     .route = [](Route& route) { route.on_failed = OnFailed::skip; }},
    {.name = "outage_uses_attempts", .route = [](Route& route) { route.outage_counts = true; }},
    {.name = "one_retry_more", .route = [](Route& route) { route.retry_delays.emplace_back(1); }},
    {.name = "window_exceeded", .route = [](Route& route) { ++route.window; }},
    {.name = "busy_aggregate_fills_memory", .options = never_make_room},
    {.name = "bytes_not_counted", .options = count_events_only},
    {.name = "same_probe_for_ever", .input = keep_the_same_probe},
    {.name = "mark_without_confirm", .input = take_unknown_for_confirmed},
    {.name = "whole_run_confirmed", .input = confirm_whole_run},
    {.name = "followers_not_held", .input = forget_open_heads},
    {.name = "delay_ignored", .input = forget_delays},
    {.name = "held_forgotten", .input = forget_held},
    {.name = "overdue_forgotten", .input = forget_overdue},
    {.name = "crashes_not_counted", .input = forget_crashes},
    {.name = "lease_overrun", .input = prolong_lease},
    {.name = "commit_assumed", .input = assume_commit},
    {.name = "stop_ignored", .input = ignore_stop},
    {.name = "retry_cuts_payload", .input = cut_stored_payloads},
    {.name = "leases_kept", .release = [](std::vector<Lease>& leases) { leases.clear(); }},
    {.name = "former_owner_pauses_route", .settle = pause_after_takeover},
    {.name = "no_fence", .settle = ignore_tokens},
    {.name = "position_ahead", .settle = mark_the_newest},
    {.name = "blind_update", .settle = skip_comparison},
    {.name = "retry_at_once", .settle = retry_at_once},
    {.name = "slow_route_dropped", .settle = drop_late_rows},
    {.name = "jobs_not_stored", .settle = drop_jobs},
    {.name = "purge_by_age", .purge = purge_by_age},
});

}  // namespace

std::span<const Mutant> all_mutants() {
  return mutants;
}

std::span<const Mutant> route_mutants() {
  return mutants_of_routes;
}

std::span<const Mutant> filter_mutants() {
  return mutants_of_filters;
}

const Mutant& mutant_named(std::string_view name) {
  for (const auto& of_world : {all_mutants(), route_mutants(), filter_mutants()}) {
    for (const auto& mutant : of_world) {
      if (mutant.name == name) return mutant;
    }
  }
  POSTRIDER_ASSERT(name.empty());
  return none;
}

}  // namespace postrider::simulation
