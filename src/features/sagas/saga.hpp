#pragma once
/// \file
/// `postrider saga` and `flow`.

#include <memory>
#include <string>
#include <string_view>

#include <postrider/saga.hpp>

#include "cli/console.hpp"
#include "core/sagas/code_saga.hpp"
#include "features/sagas/commands.hpp"

namespace postrider::cli {

/// Requires: `name` is a command that changes one saga, such as "skip-step".
[[nodiscard]] core::CodeIntervention intervention_of(std::string_view name,
                                                     const SagaOptions& options);

}  // namespace postrider::cli
