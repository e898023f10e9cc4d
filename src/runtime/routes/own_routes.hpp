#pragma once
/// \file
/// A configuration's routes as the registry sees them, and the sentences that tell users what
/// becomes of them.

#include <string>
#include <string_view>
#include <vector>

#include "core/routes/deployment.hpp"
#include "runtime/session/session.hpp"

namespace postrider::runtime {

[[nodiscard]] std::vector<RouteHolder> own_routes(const Session& session, const std::string& owner,
                                                  bool loops);
[[nodiscard]] core::RoutePolicy route_policy(const config::Settings& settings,
                                             const std::string& owner);

[[nodiscard]] Error refusal_error(const core::RouteRefusal& refusal);
/// Fails only if a relay with this configuration would refuse to start, and not in an outage.
[[nodiscard]] Result<void> check_routes_may_start(const Session& session);

[[nodiscard]] std::string_view change_name(core::RouteChange::Kind kind);
/// Returns a sentence whose subject is the route.
[[nodiscard]] std::string change_text(const core::RouteChange& change);
[[nodiscard]] std::string absence_advice(const std::string& route);
/// What is wrong, and what to do about it.
struct ConflictText {
  std::string fault;
  std::string advice;
};
/// Requires: the conflict is of one of the last four kinds.
[[nodiscard]] ConflictText conflict_text(const core::NameConflict& conflict);
[[nodiscard]] std::string twin_text(const std::string& twin);
/// For a subscriber of which `core::is_name_taken` is true.
[[nodiscard]] std::string taken_name_text();

/// Names a relay. Replicas share their configuration, and in containers even their process id.
[[nodiscard]] std::string replica_name();

}  // namespace postrider::runtime
