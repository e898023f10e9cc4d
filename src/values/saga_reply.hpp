#pragma once
/// \file
/// A participant answers a saga's command with an event of the type `saga.NAME.reply`.

#include <string_view>

namespace postrider {

/// Returns `saga.NAME`, the job of the saga that waits for it. It is empty for any other type.
[[nodiscard]] constexpr std::string_view job_awaiting_reply(std::string_view type) noexcept {
  constexpr std::string_view prefix = "saga.";
  constexpr std::string_view suffix = ".reply";
  if (type.size() <= prefix.size() + suffix.size()) return {};
  if (!type.starts_with(prefix) || !type.ends_with(suffix)) return {};
  return type.substr(0, type.size() - suffix.size());
}

[[nodiscard]] constexpr bool is_saga_reply(std::string_view type) noexcept {
  return !job_awaiting_reply(type).empty();
}

}  // namespace postrider
