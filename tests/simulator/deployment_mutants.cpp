#include "simulator/deployment_mutants.hpp"

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/routes/has_got.hpp"

namespace postrider::simulation {
namespace {

void distort_holders(const Run& run, RouteRegistry& registry) {
  for (auto& holder : registry.holders) {
    if (run.planted("targets_share_filters")) holder.destination.clear();
    if (run.planted("rename_adds_route")) holder.route.renamed_from.clear();
  }
  for (auto& [name, record] : registry.routes) {
    if (run.planted("new_route_gets_history")) record.held_after_seq = 0;
    for (auto& filter : record.filters) {
      if (run.planted("narrower_filter_keeps_backlog") && record.turns.empty())
        filter.is_sorted_out = true;
    }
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

void check_answer(Run& run, core::Got answer, std::optional<bool> truth, const std::string& route,
                  std::int64_t seq) {
  constexpr auto names =
      std::to_array<std::string_view>({"has_got_no", "has_got_unknown", "has_got_yes"});
  run.history.count(names.at(static_cast<std::size_t>(answer)));
  if (answer == core::Got::unknown) return;
  if (!truth) return run.history.count("has_got_without_a_truth");
  if (*truth == (answer == core::Got::yes)) return;
  run.history.violate(*truth ? "G7" : "G2", "the rules deduce that {} has {} event {}",
                      route.empty() ? "some route" : route, *truth ? "not got" : "got", seq);
}

/// Asks every question that the transfer can ask about the page.
void check_answers(Run& run, const DeploymentChecker& checker, const RouteRegistry& registry,
                   const Transfer& transfer, const core::TransferPage& page) {
  if (transfer.reads_deliveries || transfer.from == held_place ||
      !transfer.is<transfer::Offer, transfer::LateHandOver, transfer::Retire>())
    return;
  const auto* const offer = transfer.as<transfer::Offer>();
  auto routes = transfer.to;
  routes.emplace_back(core::any_route);
  for (const auto& waiting : page.events) {
    if (offer != nullptr && waiting.seq > offer->last_seq) break;
    for (const auto& route : routes) {
      check_answer(run, core::has_got(registry, route, transfer.from, waiting),
                   checker.has_got(route, Seq(waiting.seq)), route, waiting.seq);
    }
  }
}

}  // namespace

void set_rule_hooks(Run& run, const DeploymentChecker& checker,
                    engine::RouteMemberOptions& options) {
  options.reconcile = [&run](RouteRegistry& registry, const core::RoutePolicy& policy) {
    distort_holders(run, registry);
    auto changes = core::reconcile(registry, policy);
    if (run.mutant.empty() && !changes.empty()) check_idempotence(run, registry, policy);
    distort_decision(run, registry);
    return changes;
  };
  options.advance = [&run, &checker](RouteRegistry& registry, Transfer& transfer,
                                     core::TransferPage page) {
    if (run.mutant.empty()) check_answers(run, checker, registry, transfer, page);
    auto step = core::advance(registry, transfer, std::move(page));
    if (run.planted("new_route_not_offered") && transfer.is<transfer::Offer>()) step.moves.clear();
    if (run.planted("backlog_follows_redirect") && transfer.is<transfer::SetAside>())
      step.moves.clear();
    if (run.planted("retirement_drops_backlog") && step.discards_after) step.discards_after = 0;
    return step;
  };
}

}  // namespace postrider::simulation
