#include "saga/picture.hpp"

#include <fmt/format.h>

namespace postrider {
namespace {

std::string dot_text(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '"' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

}  // namespace

std::string mermaid_text(std::string_view text) {
  constexpr std::string_view syntax = "\"#$%&:;<>[\\]`{|}";
  std::string escaped;
  for (const char c : text) {
    escaped +=
        syntax.find(c) == std::string_view::npos ? std::string(1, c) : fmt::format("#{};", int{c});
  }
  return escaped;
}

std::string Picture::mermaid() const {
  std::string text = "stateDiagram-v2\n";
  for (const auto& node : nodes)
    text += fmt::format("  state \"{}\" as {}\n", mermaid_text(node.label), node.id);
  for (const auto& edge : edges) {
    text += fmt::format("  {} --> {}{}{}\n", edge.from, edge.to, edge.label.empty() ? "" : ": ",
                        mermaid_text(edge.label));
  }
  for (const auto& node : nodes) {
    if (node.fill.empty()) continue;
    text += fmt::format("  classDef fill_{0} fill:{1},color:#000\n  class {0} fill_{0}\n", node.id,
                        node.fill);
  }
  return text;
}

std::string Picture::dot(std::string_view name) const {
  auto text = fmt::format("digraph {} {{\n  node [shape=box, style=\"rounded,filled\"];\n", name);
  for (const auto& node : nodes) {
    text += fmt::format("  {} [label=\"{}\", fillcolor=\"{}\"];\n", node.id, dot_text(node.label),
                        node.fill.empty() ? "white" : node.fill);
  }
  for (const auto& edge : edges)
    text += fmt::format("  {} -> {} [label=\"{}\"];\n", edge.from, edge.to, dot_text(edge.label));
  return text + "}\n";
}

}  // namespace postrider
