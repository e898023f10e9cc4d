#pragma once
/// \file
/// Runs the functions of `App::use` around a handler.

#include <functional>
#include <span>
#include <vector>

#include <postrider/app.hpp>

namespace postrider::app_parts {

/// The first function is the outermost. The handler's outcome or exception counts, unless one of
/// the functions throws.
[[nodiscard]] JobOutcome call_through(std::span<const Middleware> chain, const HandlerInfo& info,
                                      const std::function<JobOutcome()>& handler);

/// Passes the event that the orchestrator handles on to the local step that it causes.
struct OrchestratorTransaction : SagaTransaction {
  const Event& event;
};

/// Puts the local steps of a declared saga and their undos inside the chain.
///
/// Requires: the saga gets only an `OrchestratorTransaction`. Ownership: borrows the chain.
void wrap_local_steps(SagaDefinition& definition, const std::vector<Middleware>& chain);

}  // namespace postrider::app_parts
