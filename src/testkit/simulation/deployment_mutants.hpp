#pragma once
/// \file
/// A known-bad variant of each rule in docs/internals/deployments.md.

#include "engine/route_member.hpp"
#include "testkit/simulation/world.hpp"

namespace postrider::simulation {

/// Plants the run's mutant in the hooks. Without one, they check that `reconcile` is idempotent.
void set_rule_hooks(Run& run, engine::RouteMemberOptions& options);

}  // namespace postrider::simulation
