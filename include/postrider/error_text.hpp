#pragma once
/// \file
/// What a handler's exception said: `ErrorText`.

#include <cstddef>
#include <string>
#include <string_view>

namespace postrider {

/// The message and the stack trace of a failure. They can quote a payload or a secret, so they are
/// stored for operators only and must never be logged. Any of the fields can be empty.
struct ErrorText {
  static constexpr std::size_t max_type_bytes = 200;
  static constexpr std::size_t max_message_bytes = 4U << 10U;
  static constexpr std::size_t max_stack_bytes = 16U << 10U;

  std::string type = {};  ///< the name of the exception's class
  std::string message = {};
  std::string stack = {};

  /// Returns the text as it is stored: valid UTF-8 within the bounds, with no control characters
  /// but line feeds. A long message or stack loses its middle, because some languages put the
  /// cause first and others put it last.
  [[nodiscard]] static ErrorText of(std::string_view type, std::string_view message,
                                    std::string_view stack = {});

  /// A type alone says no more than the failure's detail, and is not stored.
  [[nodiscard]] bool empty() const noexcept { return message.empty() && stack.empty(); }
  [[nodiscard]] std::size_t bytes() const noexcept {
    return type.size() + message.size() + stack.size();
  }
  friend bool operator==(const ErrorText&, const ErrorText&) = default;
};

}  // namespace postrider
