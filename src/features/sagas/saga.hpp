#pragma once
/// \file
/// `postrider saga` and `flow`, and the destination that runs declared sagas inside a relay.

#include <memory>
#include <string>
#include <string_view>

#include <postrider/saga.hpp>

#include "cli/console.hpp"
#include "core/sagas/code_saga.hpp"
#include "features/sagas/commands.hpp"
#include "registry/registry.hpp"

namespace postrider::cli {

/// Requires: `name` is a command that changes one saga, such as "retry-step".
[[nodiscard]] core::CodeIntervention intervention_of(std::string_view name,
                                                     const SagaOptions& options);

/// The orchestrator of the sagas that `file` declares.
[[nodiscard]] Result<std::shared_ptr<const Sagas>> load_orchestrator(const std::string& file);

/// `registry::find_destination`, and also `sagas:FILE`, which runs the sagas of that file on
/// `backend`, one transaction per event. The backend is used only once a publisher is made.
[[nodiscard]] Result<registry::Destination> find_route_destination(
    const std::string& url, const registry::DestinationOptions& options,
    const registry::Backend& backend = {});

}  // namespace postrider::cli
