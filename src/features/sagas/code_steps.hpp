#pragma once
/// \file
/// What the views say about the steps of a saga that is written as code.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/error_text.hpp>

#include "core/sagas/code_saga.hpp"

namespace postrider::cli {

/// The step's state, or nothing where the word of a declared saga fits.
[[nodiscard]] std::string_view own_state_of(const core::CodeStep& step);

/// Empty unless the saga waits at this step.
[[nodiscard]] std::string awaited_at(const core::CodeSaga& saga, const core::CodeStep& step);

/// The time from the step's start to its outcome, including retries. It is unknown while the step
/// is open, and if `history`, which is the latest part, does not show both.
[[nodiscard]] std::optional<milliseconds> duration_of(const core::CodeStep& step,
                                                      std::span<const SagaHistoryEntry> history);

/// The idempotency key of an outside step, or the id of a call's command. Otherwise it is empty.
[[nodiscard]] std::string key_of(const core::CodeSaga& saga, const core::CodeStep& step);

/// The ids of the step's first hundred children.
[[nodiscard]] std::vector<std::string> first_children_of(const core::CodeSaga& saga,
                                                         const core::CodeStep& step);

/// Reads a row `local/error/`. A client has written it, so its text is cleaned here.
[[nodiscard]] ErrorText stored_error_of(const std::string& reply);

/// What an operator should do about a saga that is stuck for this reason.
[[nodiscard]] std::string_view code_remedy(const core::CodeSaga& saga,
                                           std::string_view stuck_reason);

/// The steps so far as a chain, for Mermaid or Graphviz.
[[nodiscard]] std::string draw_steps(const core::CodeSaga& saga, bool as_dot);

}  // namespace postrider::cli
