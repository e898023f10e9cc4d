#pragma once
/// \file
/// Applies the deadlines of sagas that are written as code. A client stores a deadline as a delayed
/// job, which the worker runs itself instead of passing it to the handler.

#include <memory>

#include <postrider/worker.hpp>

#include "cli/session.hpp"
#include "service/service.hpp"

namespace postrider::cli {

/// Wraps `runner`, and returns the service that runs the jobs which the wrapper takes from it.
/// Ownership: the service borrows the session.
[[nodiscard]] std::shared_ptr<service::Service> divert_saga_deadlines(JobRunnerFactory& runner,
                                                                      const Session& session);

}  // namespace postrider::cli
