#pragma once
/// \file
/// What a process with subscribers does with the registry of routes, apart from its relay.

#include <memory>

#include "core/housekeeping/housekeeping_plan.hpp"
#include "core/routes/registration.hpp"
#include "observe/log.hpp"
#include "runtime/session/session.hpp"
#include "runtime/subscribers/declarations.hpp"
#include "service/service.hpp"
#include "values/route_registry.hpp"

namespace postrider::runtime {

/// Returns a session whose relay has only the subscribers, and retires only the declared ones.
[[nodiscard]] Session session_of_subscribers(const Session& session, const Declarations& declared);

/// Stores the subscribers and types that are missing, and returns the registry. Without any
/// subscriber it only checks the schema.
///
/// Errors: `schema_mismatch` and `permission_denied` say what to run.
[[nodiscard]] Result<RouteRegistry> register_subscribers(const Session& session,
                                                         const Declarations& declared,
                                                         core::RegisteredUntil until);

/// Retires the last subscribers of an application, which leave no relay behind to do so.
[[nodiscard]] std::shared_ptr<service::Service> retiring_service(const Session& session,
                                                                 const Declarations& declared,
                                                                 observe::Log& log);

/// A worker that reads for its subscribers purges as a worker, so its leases show no relay.
[[nodiscard]] Result<void> discount_reading_workers(Tables& tables, core::HousekeepingState& state);

}  // namespace postrider::runtime
