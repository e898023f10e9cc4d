#pragma once
/// \file
/// What an answer of the Bot API means. Descriptions of errors can quote the message, so they are
/// matched and never passed on.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <postrider/outcome.hpp>

namespace postrider::telegram {

/// Waits of a whole day do occur; this only keeps nonsense from overflowing.
inline constexpr milliseconds longest_pause = std::chrono::hours(24 * 7);

struct Verdict {
  Outcome outcome;
  std::string dead_reason = {};  ///< with `gone`
  std::string moved_to = {};     ///< the chat's new id; `outcome` holds if it is not followed
};

/// The body counts before the status, and its `retry_after` before `header_pause`.
[[nodiscard]] Verdict judge_answer(int status, std::string_view body,
                                   std::optional<milliseconds> header_pause,
                                   std::span<const std::string> dead_chat_errors);

/// For a body that is too long to be read whole. The Bot API writes `ok` first.
[[nodiscard]] bool begins_as_success(std::string_view body);

/// The outcome of every message that is not sent because the Bot API is down.
[[nodiscard]] Outcome server_down(std::int64_t status);
/// The outcome of every message to a chat that is dead for `reason`.
[[nodiscard]] Outcome dead_chat(std::string_view reason);
/// The outcome of every message that has to wait out a 429.
[[nodiscard]] Outcome flood_wait(milliseconds wait);

}  // namespace postrider::telegram
