#pragma once
/// \file
/// A known-bad variant of each rule in docs/internals/deployments.md.

#include "engine/route_member.hpp"
#include "simulator/deployment_checker.hpp"

namespace postrider::simulation {

/// Plants the run's mutant in the hooks. Without one, they check that `reconcile` is idempotent,
/// and compare the answers of `has_got` with what the checker has seen.
void set_rule_hooks(Run& run, const DeploymentChecker& checker,
                    engine::RouteMemberOptions& options);

}  // namespace postrider::simulation
