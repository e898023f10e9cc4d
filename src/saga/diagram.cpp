#include <postrider/saga/diagram.hpp>

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "saga/picture.hpp"

namespace postrider {
namespace {

constexpr std::string_view green = "#c8e6c9";
constexpr std::string_view amber = "#ffe082";
constexpr std::string_view red = "#ef9a9a";
constexpr std::string_view grey = "#e0e0e0";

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

std::string title_of(const SagaGraph& graph) {
  auto title = fmt::format("{} v{}", graph.name, graph.version);
  if (graph.deadline.count() > 0)
    title += fmt::format(", deadline {}", seconds_text(graph.deadline));
  if (graph.process ||
      std::ranges::any_of(graph.steps, [](const SagaStep& step) { return !step.signal.empty(); })) {
    title += fmt::format(", early signals {}", to_string(graph.if_missing));
  }
  return title;
}

/// Forward steps are s0, s1, …; their undos u0, u1, ….
class Drawing : public Picture {
 public:
  Drawing(const SagaGraph& graph, std::span<const StepProgress> progress) : steps_(graph.steps) {
    nodes = {
        {"started", title_of(graph)}, {"completed", "completed"}, {"compensated", "compensated"}};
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

Picture picture_of_process(const SagaGraph& graph, const std::string& current_state) {
  const auto& process = *graph.process;
  auto states = process.live_states;
  states.insert(states.end(), process.final_states.begin(), process.final_states.end());
  const auto id = [&](const std::string& state) {
    return fmt::format("s{}", std::ranges::find(states, state) - states.begin());
  };
  Picture picture{{{"started", title_of(graph)}},
                  {{"started", id(process.initial_state), graph.started_by}}};
  for (const auto& state : process.live_states)
    picture.nodes.push_back({id(state), state, state == current_state ? amber : ""});
  for (const auto& state : process.final_states)
    picture.nodes.push_back({id(state), state + " (final)", state == current_state ? green : ""});
  for (const auto& rule : process.rules) {
    const bool is_timer = std::ranges::count(process.timers, rule.event) > 0;
    for (const auto& target : rule.targets)
      picture.edges.push_back(
          {id(rule.state), id(target), is_timer ? "timer " + rule.event : rule.event});
    if (rule.kind == RuleKind::defer)
      picture.edges.push_back({id(rule.state), id(rule.state), "defer " + rule.event});
  }
  return picture;
}

Picture picture_of(const SagaGraph& graph, const SagaProgress& progress) {
  // NOLINTNEXTLINE(cppcoreguidelines-slicing): the rest was needed only to draw it
  if (!graph.process) return Drawing(graph, progress.steps);
  return picture_of_process(graph, progress.process ? progress.process->state : "");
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

std::string to_mermaid(const SagaGraph& graph, const SagaProgress& progress) {
  return picture_of(graph, progress).mermaid();
}

std::string to_dot(const SagaGraph& graph, const SagaProgress& progress) {
  return picture_of(graph, progress).dot("saga");
}

std::string trace_to_mermaid(const SagaGraph& graph, std::span<const SagaHistoryEntry> history) {
  auto text = fmt::format("sequenceDiagram\n  participant saga as {}\n", graph.name);
  for (std::size_t i = 0; i < graph.steps.size(); ++i)
    text += fmt::format("  participant s{} as {}\n", i, mermaid_text(graph.steps[i].name));
  if (graph.process) text += "  participant s0 as services\n";
  for (const auto& entry : history)
    text += fmt::format("  {}\n", trace_line(graph, entry));
  return text;
}

}  // namespace postrider
