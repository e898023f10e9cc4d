#pragma once
/// \file
/// An event goes only to the routes of the relay that reads it. The routes of a C++ app are in its
/// code, where nobody compares them with those of another relay, so this does.

#include <functional>
#include <memory>

#include "observe/log.hpp"
#include "runtime/routes/route_history.hpp"
#include "runtime/session/session.hpp"
#include "service/service.hpp"

namespace postrider::runtime {

struct RouteNeeds {
  inspect::RecordedRoutes routes;
  /// Whether this process's relay has had a lease. It is empty for a process without a relay.
  std::function<bool()> has_led;
  /// Stops the process. It is called at most once, from the service's thread.
  std::function<void(Error)> refuse;
};

/// Compares the routes with those of the active relay, if either belong to an app. A difference is
/// refused when the process first meets that relay. It is only logged if it arises later, or
/// between two versions of one app. Requires: there is a route.
[[nodiscard]] std::shared_ptr<service::Service> route_agreement_service(const Session& session,
                                                                        observe::Log& log,
                                                                        RouteNeeds needs);

}  // namespace postrider::runtime
