// A graph becomes nodes and edges once; Mermaid and DOT only differ in how they write them.

#include <postrider/saga/diagram.hpp>

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace postrider {
namespace {

constexpr std::string_view green = "#c8e6c9";
constexpr std::string_view amber = "#ffe082";
constexpr std::string_view red = "#ef9a9a";
constexpr std::string_view grey = "#e0e0e0";

struct Node {
  std::string id;
  std::string label;
  std::string_view fill = {};
};

struct Edge {
  std::string from;
  std::string to;
  std::string label = {};
};

std::string_view fill_of(StepState state) {
  using enum StepState;
  switch (state) {
    case planned:
      return {};
    case ok:
    case undone:
      return green;
    case sent:
    case asking:
    case waiting:
    case undoing:
      return amber;
    case refused:
    case unknown:
    case undecided:
    case undo_failed:
      return red;
    case skipped:
      return grey;
  }
  return {};
}

std::string seconds_text(milliseconds duration) {
  return fmt::format("{}s", std::chrono::duration<double>(duration).count());
}

std::string label_of(const SagaStep& step) {
  auto label = step.name;
  if (step.kind != StepKind::compensatable) label += fmt::format(" ({})", to_string(step.kind));
  if (step.conditional) label += " (conditional)";
  return label;
}

/// Forward steps are s0, s1, …; their undos u0, u1, ….
class Drawing {
 public:
  Drawing(const SagaGraph& graph, std::span<const StepProgress> progress) : steps_(graph.steps) {
    auto title = fmt::format("{} v{}", graph.name, graph.version);
    if (graph.deadline.count() > 0)
      title += fmt::format(", deadline {}", seconds_text(graph.deadline));
    if (std::ranges::any_of(steps_, [](const SagaStep& step) { return !step.signal.empty(); })) {
      title += fmt::format(", early signals {}", to_string(graph.if_missing));
    }
    nodes = {{"started", title}, {"completed", "completed"}, {"compensated", "compensated"}};
    std::vector<std::string> previous;
    std::vector<std::string> group = {"started"};
    for (std::size_t i = 0; i < steps_.size(); ++i) {
      const auto& step = steps_[i];
      if (!step.parallel) previous = std::exchange(group, {});
      group.push_back(fmt::format("s{}", i));
      for (const auto& from : previous)
        edges.push_back(
            {from, group.back(), step.command.empty() ? "await " + step.signal : step.command});
      add_nodes(i, i < progress.size() ? progress[i].state : StepState::planned);
      add_failures(i, group.back());
    }
    for (const auto& from : group)
      edges.push_back({from, "completed"});
  }

  std::vector<Node> nodes;
  std::vector<Edge> edges;

 private:
  void add_nodes(std::size_t i, StepState state) {
    const bool in_undo = state == StepState::undoing || state == StepState::undone ||
                         state == StepState::undo_failed;
    nodes.push_back({fmt::format("s{}", i), label_of(steps_[i]), in_undo ? grey : fill_of(state)});
    if (steps_[i].undo.empty()) return;
    nodes.push_back({fmt::format("u{}", i),
                     fmt::format("undo {} ({})", steps_[i].name, steps_[i].undo),
                     in_undo ? fill_of(state) : ""});
    edges.push_back({nodes.back().id, last_undo(i, i)});
  }

  void add_failures(std::size_t i, const std::string& id) {
    const auto& step = steps_[i];
    auto group_end = i + 1;
    while (group_end < steps_.size() && steps_[group_end].parallel)
      ++group_end;
    if (!step.command.empty()) {
      if (!step.signal.empty()) {
        edges.push_back({id, id, "refused, await " + step.signal});
      } else if (step.kind == StepKind::retriable) {
        edges.push_back({id, id, "retry"});
      } else {
        edges.push_back({id, last_undo(group_end, i), "refused"});
      }
    }
    if (step.timeout.count() == 0 || step.kind == StepKind::retriable) return;
    auto label = fmt::format("timeout {}", seconds_text(step.timeout));
    if (!step.command.empty()) label += fmt::format(" x {}", step.retry_delays.size() + 1);
    if (!step.ask.empty()) label += ", ask " + step.ask;
    if (step.kind == StepKind::pivot) nodes.push_back({"needs_decision", "needs_decision"});
    edges.push_back(
        {id, step.kind == StepKind::pivot ? "needs_decision" : last_undo(group_end, group_end),
         label});
  }

  /// Where the way back begins when the steps before `end`, apart from `except`, are to be undone.
  [[nodiscard]] std::string last_undo(std::size_t end, std::size_t except) const {
    while (end-- > 0) {
      if (end != except && !steps_[end].undo.empty()) return fmt::format("u{}", end);
    }
    return "compensated";
  }

  const std::vector<SagaStep>& steps_;
};

/// Whatever could be syntax becomes one of Mermaid's entity codes.
std::string mermaid_text(std::string_view text) {
  constexpr std::string_view syntax = "\"#$%&:;<>[\\]`{|}";
  std::string escaped;
  for (const char c : text) {
    escaped +=
        syntax.find(c) == std::string_view::npos ? std::string(1, c) : fmt::format("#{};", int{c});
  }
  return escaped;
}

std::string dot_text(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '"' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

std::string trace_line(const SagaGraph& graph, const SagaHistoryEntry& entry) {
  const auto step =
      std::ranges::find(graph.steps, entry.step, &SagaStep::name) - graph.steps.begin();
  const auto note = mermaid_text(entry.note);
  if (entry.what == "sent") return fmt::format("saga->>s{}: {}", step, note);
  if (entry.what == "reply" || entry.what == "signal")
    return fmt::format("s{}-->>saga: {}", step, note);
  if (entry.what == "late_reply") return fmt::format("s{}--xsaga: {}, late", step, note);
  if (entry.what == "state")
    return fmt::format("Note over saga: {}", note.substr(note.rfind(' ') + 1));
  return fmt::format("Note over saga{}: {} {}", entry.step.empty() ? "" : fmt::format(",s{}", step),
                     mermaid_text(entry.actor.empty() ? entry.what : entry.actor), note);
}

}  // namespace

std::string to_mermaid(const SagaGraph& graph, std::span<const StepProgress> progress) {
  const Drawing drawing(graph, progress);
  std::string text = "stateDiagram-v2\n";
  for (const auto& node : drawing.nodes)
    text += fmt::format("  state \"{}\" as {}\n", mermaid_text(node.label), node.id);
  for (const auto& edge : drawing.edges) {
    text += fmt::format("  {} --> {}{}{}\n", edge.from, edge.to, edge.label.empty() ? "" : ": ",
                        mermaid_text(edge.label));
  }
  for (const auto& node : drawing.nodes) {
    if (node.fill.empty()) continue;
    text += fmt::format("  classDef fill_{0} fill:{1},color:#000\n  class {0} fill_{0}\n", node.id,
                        node.fill);
  }
  return text;
}

std::string to_dot(const SagaGraph& graph, std::span<const StepProgress> progress) {
  const Drawing drawing(graph, progress);
  std::string text = "digraph saga {\n  node [shape=box, style=\"rounded,filled\"];\n";
  for (const auto& node : drawing.nodes) {
    text += fmt::format("  {} [label=\"{}\", fillcolor=\"{}\"];\n", node.id, dot_text(node.label),
                        node.fill.empty() ? "white" : node.fill);
  }
  for (const auto& edge : drawing.edges)
    text += fmt::format("  {} -> {} [label=\"{}\"];\n", edge.from, edge.to, dot_text(edge.label));
  return text + "}\n";
}

std::string trace_to_mermaid(const SagaGraph& graph, std::span<const SagaHistoryEntry> history) {
  auto text = fmt::format("sequenceDiagram\n  participant saga as {}\n", graph.name);
  for (std::size_t i = 0; i < graph.steps.size(); ++i)
    text += fmt::format("  participant s{} as {}\n", i, graph.steps[i].name);
  for (const auto& entry : history)
    text += fmt::format("  {}\n", trace_line(graph, entry));
  return text;
}

}  // namespace postrider
