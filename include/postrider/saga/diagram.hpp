#pragma once
/// \file
/// Sagas as diagrams. The output is stable, escapes every name, and holds no payload.
///
/// Thread safety: functions without state.

#include <span>
#include <string>

#include <postrider/saga/definition.hpp>
#include <postrider/saga/instance.hpp>

namespace postrider {

/// A Mermaid state diagram. With the `progress` of an instance, steps are coloured by their state.
[[nodiscard]] std::string to_mermaid(const SagaGraph& graph,
                                     std::span<const StepProgress> progress = {});

/// The same for Graphviz.
[[nodiscard]] std::string to_dot(const SagaGraph& graph,
                                 std::span<const StepProgress> progress = {});

/// A Mermaid sequence diagram of what an instance has done.
[[nodiscard]] std::string trace_to_mermaid(const SagaGraph& graph,
                                           std::span<const SagaHistoryEntry> history);

}  // namespace postrider
