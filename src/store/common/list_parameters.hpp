#pragma once
/// \file
/// Gives an `SqlCall` a set of rows to work on, as `{in :seq_list}` or `{in :id_list}`. The value
/// of such a parameter is separated by commas, and the session binds it as a list.

#include <cstdint>
#include <span>
#include <string>

#include "values/sql_call.hpp"

namespace postrider::store {

[[nodiscard]] inline SqlParameter seq_list(std::span<const std::int64_t> seqs) {
  std::string text;
  for (const auto seq : seqs)
    text.append(text.empty() ? "" : ",").append(std::to_string(seq));
  return {":seq_list", text};
}

/// Requires: each id is a UUID, and `name` ends in "id_list".
[[nodiscard]] inline SqlParameter id_list(std::span<const std::string> ids,
                                          const char* name = ":id_list") {
  std::string text;
  for (const auto& id : ids)
    text.append(text.empty() ? "" : ",").append(id);
  return {name, text};
}

}  // namespace postrider::store
