#pragma once
/// \file
/// The CloudEvents binding for NATS sends the content type as the header `ce-datacontenttype`.

#include <string>
#include <string_view>
#include <type_traits>

#include <postrider/event.hpp>

#include "base/text.hpp"

namespace postrider {

/// Returns the value of that header, or null if it is missing or `content-type` overrides it.
[[nodiscard]] inline const std::string* content_type_attribute(const Headers& headers) {
  constexpr std::string_view attribute = "ce-datacontenttype";
  if (headers.contains("content-type") || headers.contains("Content-Type")) return nullptr;
  for (const auto& [name, value] : headers) {
    if (name.size() == attribute.size() && lower_case(name) == attribute) return &value;
  }
  return nullptr;
}

/// Returns the content type for the hash of a receipt. One that comes from the attribute is left
/// out, as it is in the receipts that are already stored. `Message` may also be a `ReceivedEvent`.
template <class Message>
[[nodiscard]] std::string hashed_content_type(const Message& message) {
  if constexpr (std::is_same_v<Message, Event>) {
    if (message.seq != Seq()) return message.content_type;  // It was read from an outbox.
  }
  return content_type_attribute(message.headers) == nullptr ? message.content_type : "";
}

}  // namespace postrider
