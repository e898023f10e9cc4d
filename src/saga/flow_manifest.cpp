#include <postrider/saga/flow_manifest.hpp>

#include <map>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include <postrider/saga/definition.hpp>
#include <postrider/typed_event.hpp>

#include "saga/picture.hpp"
#include "values/name_check.hpp"

namespace postrider {

POSTRIDER_STRUCT(FlowReaction, consumes, emits, undone_by)
POSTRIDER_STRUCT(FlowExpectation, after, expects, within_ms)
POSTRIDER_STRUCT(FlowManifest, service, reactions, expectations)

namespace {

using EventTypes = std::set<std::string>;

EventTypes types_in(const FlowManifest& manifest) {
  EventTypes types;
  for (const auto& reaction : manifest.reactions) {
    types.insert(reaction.emits.begin(), reaction.emits.end());
    if (reaction.consumes) types.insert(*reaction.consumes);
    if (reaction.undone_by) types.insert(*reaction.undone_by);
  }
  for (const auto& expectation : manifest.expectations)
    types.insert({expectation.after, expectation.expects});
  return types;
}

Result<void> check_manifest(const FlowManifest& manifest) {
  constexpr auto most_bytes = EventLimits{}.name_bytes;
  for (const auto& type : types_in(manifest)) {
    if (auto checked = check_name("an event type", type, most_bytes); !checked) return checked;
  }
  return check_name("the service", manifest.service, most_bytes);
}

class MergedFlow {
 public:
  explicit MergedFlow(std::span<const FlowManifest> manifests) {
    for (const auto& manifest : manifests) {
      for (const auto& reaction : manifest.reactions)
        add(manifest.service, reaction);
      for (const auto& expectation : manifest.expectations)
        consumed_.insert({expectation.after, expectation.expects});
    }
  }

  void inspect(const std::string& service, const FlowReaction& reaction) {
    if (reaction.consumes) require_source(service, *reaction.consumes);
    if (reaction.undone_by && !handled_by_[service].contains(*reaction.undone_by))
      findings.insert({"missing_undo", service, *reaction.undone_by});
    for (const auto& type : reaction.emits) {
      if (!consumed_.contains(type)) findings.insert({"unconsumed", service, type});
      if (reaction.consumes && leads_to(type, *reaction.consumes))
        findings.insert({"cycle", service, *reaction.consumes});
    }
  }

  void require_source(const std::string& service, const std::string& type) {
    // Every saga announces its end, whether or not anybody listens; no manifest lists that.
    if (!emitted_.contains(type) && !type.starts_with("saga."))
      findings.insert({"unfed", service, type});
  }

  std::set<FlowFinding> findings;

 private:
  void add(const std::string& service, const FlowReaction& reaction) {
    emitted_.insert(reaction.emits.begin(), reaction.emits.end());
    if (!reaction.consumes) return;
    consumed_.insert(*reaction.consumes);
    handled_by_[service].insert(*reaction.consumes);
    successors_[*reaction.consumes].insert(reaction.emits.begin(), reaction.emits.end());
  }

  bool leads_to(const std::string& from, const std::string& to) {
    EventTypes reached{from};
    for (std::vector open{from}; !open.empty();) {
      const auto& successors = successors_[open.back()];
      open.pop_back();
      for (const auto& next : successors) {
        if (reached.insert(next).second) open.push_back(next);
      }
    }
    return reached.contains(to);
  }

  EventTypes emitted_;
  EventTypes consumed_;
  std::map<std::string, EventTypes> handled_by_;
  std::map<std::string, EventTypes> successors_;
};

/// From, to and label, by the labels of the nodes.
using FlowArrows = std::set<std::tuple<std::string, std::string, std::string>>;

/// A service is a node only where a chain of events begins or ends in it.
void add_arrows(FlowArrows& arrows, const FlowManifest& manifest) {
  const auto service = manifest.service + " (service)";
  for (const auto& reaction : manifest.reactions) {
    for (const auto& type : reaction.emits)
      arrows.emplace(reaction.consumes.value_or(service), type,
                     reaction.consumes ? manifest.service : "");
    if (reaction.consumes && reaction.emits.empty())
      arrows.emplace(*reaction.consumes, service, "");
  }
  for (const auto& each : manifest.expectations) {
    arrows.emplace(each.after, each.expects,
                   fmt::format("{} expects it within {}s", manifest.service,
                               static_cast<double>(each.within_ms) / 1000));
  }
}

Picture picture_of_flow(std::span<const FlowManifest> manifests) {
  FlowArrows arrows;
  for (const auto& manifest : manifests)
    add_arrows(arrows, manifest);
  Picture picture;
  std::map<std::string, std::string> ids;
  const auto node = [&](const std::string& label) {
    const auto [entry, is_new] = ids.emplace(label, fmt::format("n{}", ids.size()));
    if (is_new) picture.nodes.push_back({entry->second, label});
    return entry->second;
  };
  for (const auto& [from, to, label] : arrows)
    picture.edges.push_back({node(from), node(to), label});
  return picture;
}

bool is_expectation(const SagaGraph& graph) {
  return !graph.started_by.empty() && graph.steps.size() == 1 && graph.steps[0].command.empty() &&
         graph.steps[0].timeout > milliseconds::zero();
}

}  // namespace

void add_saga(FlowManifest& manifest, const SagaGraph& graph) {
  if (is_expectation(graph)) {
    const auto& step = graph.steps[0];
    manifest.expectations.push_back({graph.started_by, step.signal, step.timeout.count()});
    return;
  }
  FlowReaction start;
  if (!graph.started_by.empty()) start.consumes = graph.started_by;
  auto signals = graph.process ? graph.process->events : std::vector<std::string>();
  for (const auto& step : graph.steps) {
    if (!step.signal.empty()) signals.push_back(step.signal);
    for (const auto& type : {step.command, step.undo, step.ask}) {
      if (!type.empty() && !type.starts_with("saga.")) start.emits.push_back(type);
    }
  }
  manifest.reactions.push_back(start);
  for (const auto& type : signals)
    manifest.reactions.push_back({type, {}});
}

Result<std::string> encode_manifest(const FlowManifest& manifest) {
  if (const auto checked = check_manifest(manifest); !checked) return checked.error();
  return json_codec().encode(FieldCodec<FlowManifest>::write(manifest).value());
}

Result<FlowManifest> decode_manifest(std::string_view json) {
  const auto fields = json_codec().decode(json);
  if (!fields) return fields.error();
  auto manifest = FieldCodec<FlowManifest>::read(*fields);
  if (!manifest) return manifest;
  if (const auto checked = check_manifest(*manifest); !checked) return checked.error();
  return manifest;
}

std::vector<FlowFinding> check_flow(std::span<const FlowManifest> manifests) {
  MergedFlow flow(manifests);
  for (const auto& manifest : manifests) {
    for (const auto& reaction : manifest.reactions)
      flow.inspect(manifest.service, reaction);
    for (const auto& expectation : manifest.expectations) {
      flow.require_source(manifest.service, expectation.after);
      flow.require_source(manifest.service, expectation.expects);
    }
  }
  return {flow.findings.begin(), flow.findings.end()};
}

std::string flow_to_mermaid(std::span<const FlowManifest> manifests) {
  return picture_of_flow(manifests).mermaid();
}

std::string flow_to_dot(std::span<const FlowManifest> manifests) {
  return picture_of_flow(manifests).dot("flow");
}

}  // namespace postrider
