#pragma once
/// \file
/// Nodes and edges, and how Mermaid and Graphviz write them.

#include <string>
#include <string_view>
#include <vector>

namespace postrider {

/// Labels may hold any text; ids are identifiers.
struct Picture {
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

  std::vector<Node> nodes;
  std::vector<Edge> edges;

  [[nodiscard]] std::string mermaid() const;
  [[nodiscard]] std::string dot(std::string_view name) const;
};

/// Whatever could be syntax becomes one of Mermaid's entity codes.
[[nodiscard]] std::string mermaid_text(std::string_view text);

}  // namespace postrider
