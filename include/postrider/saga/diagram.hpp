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

/// A Mermaid state diagram. With the `progress` of an instance, colours show what has happened.
[[nodiscard]] std::string to_mermaid(const SagaGraph& graph, const SagaProgress& progress = {});

/// The same for Graphviz.
[[nodiscard]] std::string to_dot(const SagaGraph& graph, const SagaProgress& progress = {});

/// A Mermaid sequence diagram of what an instance has done.
[[nodiscard]] std::string trace_to_mermaid(const SagaGraph& graph,
                                           std::span<const SagaHistoryEntry> history);

}  // namespace postrider
