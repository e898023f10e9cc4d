#pragma once
/// \file
/// What the views say about the steps of a saga that is written as code.

#include <string>
#include <string_view>

#include "core/code_saga.hpp"

namespace postrider::cli {

/// The step's state, or nothing where the word of a declared saga fits.
[[nodiscard]] std::string_view own_state_of(const core::CodeStep& step);

/// Empty unless the saga waits at this step.
[[nodiscard]] std::string awaited_at(const core::CodeSaga& saga, const core::CodeStep& step);

/// What an operator should do about a saga that is stuck for this reason.
[[nodiscard]] std::string_view code_remedy(std::string_view stuck_reason);

/// The steps so far as a chain, for Mermaid or Graphviz.
[[nodiscard]] std::string draw_steps(const core::CodeSaga& saga, bool as_dot);

}  // namespace postrider::cli
