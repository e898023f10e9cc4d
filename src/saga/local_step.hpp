#pragma once
/// \file
/// Local steps. To the core they are steps like any other, whose commands come back to the
/// orchestrator through its outbox; so a crash between two of them loses nothing.

#include <optional>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/instance.hpp>
#include <postrider/saga/store.hpp>

namespace postrider::saga_sql {

/// Runs the action or undo that `command` names. Nothing when the instance no longer waits for it.
/// Requires: the instance is locked, and `definition` is its own.
Result<std::optional<SagaReply>> run_local_step(const SagaTransaction& transaction,
                                                const SagaDefinition& definition,
                                                const SagaInstance& instance, const Event& command);

}  // namespace postrider::saga_sql
