#pragma once
/// \file
/// What each service of a choreography consumes and emits, and what is wrong with the whole. The
/// JSON form, which services in other languages write themselves, is in docs/sagas/choreography.md.
///
/// Thread safety: values and functions without state.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/result.hpp>

namespace postrider {

struct SagaGraph;

struct FlowReaction {
  std::optional<std::string> consumes;  ///< none: the service emits these of its own accord
  std::vector<std::string> emits;
  /// The failure event on which the same service has to take the effect back.
  std::optional<std::string> undone_by = {};
};

struct FlowExpectation {
  std::string after;
  std::string expects;
  std::int64_t within_ms = 0;
};

struct FlowManifest {
  std::string service;
  std::vector<FlowReaction> reactions = {};
  std::vector<FlowExpectation> expectations = {};
};

/// Adds a saga as others see it: its start event leads to its commands; it consumes its signals.
/// A saga that only awaits one event for a limited time is an expectation.
void add_saga(FlowManifest& manifest, const SagaGraph& graph);

/// Errors of both: `invalid_argument`, with the member that is missing or is not a valid name.
[[nodiscard]] Result<std::string> encode_manifest(const FlowManifest& manifest);
[[nodiscard]] Result<FlowManifest> decode_manifest(std::string_view json);

struct FlowFinding {
  std::string kind;  ///< "cycle", "missing_undo", "unconsumed" or "unfed"
  std::string service;
  std::string event;
  friend auto operator<=>(const FlowFinding&, const FlowFinding&) = default;
};

/// Merges the manifests. The findings are sorted, and none is repeated.
/// Cost: quadratic in the number of reactions.
[[nodiscard]] std::vector<FlowFinding> check_flow(std::span<const FlowManifest> manifests);

/// Events are nodes, and reactions edges. The order of services does not matter.
[[nodiscard]] std::string flow_to_mermaid(std::span<const FlowManifest> manifests);
[[nodiscard]] std::string flow_to_dot(std::span<const FlowManifest> manifests);

}  // namespace postrider
