#include "testkit/simulation/deployment_mutants.hpp"

#include <utility>

namespace postrider::simulation {
namespace {

void distort_holders(const Run& run, RouteRegistry& registry) {
  for (auto& holder : registry.holders) {
    if (run.planted("targets_share_filters")) holder.destination.clear();
    if (run.planted("rename_adds_route")) holder.route.renamed_from.clear();
  }
}

void distort_decision(const Run& run, RouteRegistry& registry) {
  for (auto& [name, record] : registry.routes) {
    if (run.planted("absent_route_makes_jobs") && record.is_absent()) record.owes_jobs = false;
    if (run.planted("no_side_place")) record.side_routes.clear();
  }
}

void check_idempotence(Run& run, const RouteRegistry& registry, const core::RoutePolicy& policy) {
  auto again = registry;
  if (!core::reconcile(again, policy).empty() || !core::are_stored_equally(registry, again))
    run.history.violate("G25", "a second reconcile changes the registry");
}

}  // namespace

void set_rule_hooks(Run& run, engine::RouteMemberOptions& options) {
  options.reconcile = [&run](RouteRegistry& registry, const core::RoutePolicy& policy) {
    distort_holders(run, registry);
    auto changes = core::reconcile(registry, policy);
    if (run.mutant.empty() && !changes.empty()) check_idempotence(run, registry, policy);
    distort_decision(run, registry);
    return changes;
  };
  options.advance = [&run](RouteRegistry& registry, Transfer& transfer, core::TransferPage page) {
    auto step = core::advance(registry, transfer, std::move(page));
    if (run.planted("new_route_not_offered") && transfer.is<transfer::Offer>()) step.moves.clear();
    if (run.planted("backlog_follows_redirect") && transfer.is<transfer::SetAside>())
      step.moves.clear();
    if (run.planted("retirement_drops_backlog") && step.discards_after) step.discards_after = 0;
    return step;
  };
}

}  // namespace postrider::simulation
