#pragma once
/// \file
/// Points a statement at another set of Postrider's tables.

#include <string>
#include <string_view>

namespace postrider::store {

/// `qualifier` is a row of `schema_other_sets`.
[[nodiscard]] inline std::string on_other_set(std::string_view statement,
                                              std::string_view qualifier) {
  std::string text(statement);
  for (const std::string_view ours : {"{schema}{prefix}", "{prefix}"}) {
    for (auto at = text.find(ours); at != std::string::npos; at = text.find(ours, at))
      text.replace(at, ours.size(), qualifier);
  }
  return text;
}

}  // namespace postrider::store
