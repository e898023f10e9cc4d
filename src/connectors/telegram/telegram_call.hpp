#pragma once
/// \file
/// An event as a call of the Bot API.

#include <cstddef>
#include <memory>
#include <string>

#include <postrider/event.hpp>
#include <postrider/result.hpp>

namespace postrider::telegram {

/// More than any method takes as JSON; bounds the memory of parsing.
inline constexpr std::size_t most_payload_bytes = 2U << 20U;

struct Call {
  std::string method;
  std::string chat;  ///< one spelling per chat: "42", "-100123", "@channel"
  std::shared_ptr<const std::string> body;
};

/// The body is the payload, byte for byte. Errors: with `reject`; they quote nothing of the event.
[[nodiscard]] Result<Call> call_of(const std::shared_ptr<const Event>& event);

/// The same call to another chat.
[[nodiscard]] Call redirected(const Call& call, const std::string& chat);

}  // namespace postrider::telegram
