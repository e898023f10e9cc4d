#pragma once
/// \file
/// For URLs, and for transports whose headers are lines of text.

#include <cstddef>
#include <string>
#include <string_view>

namespace postrider {

/// `text` with %XX for each byte for which `is_plain(byte, position)` is false.
template <class Plain>
[[nodiscard]] std::string percent_encoded(std::string_view text, Plain is_plain) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string encoded;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t byte = static_cast<unsigned char>(text[i]);
    if (is_plain(text[i], i)) {
      encoded.push_back(text[i]);
    } else {
      encoded.append({'%', digits[byte / 16], digits[byte % 16]});
    }
  }
  return encoded;
}

/// Leaves only the unreserved characters of RFC 3986 and those of `kept` as they are.
[[nodiscard]] inline std::string uri_encoded(std::string_view text, std::string_view kept = "") {
  return percent_encoded(text, [&](char c, std::size_t /*position*/) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.' || c == '~' || kept.find(c) != std::string_view::npos;
  });
}

/// Encodes only the given characters, such as in a value that is otherwise encoded already.
[[nodiscard]] inline std::string with_encoded(std::string_view text, std::string_view characters) {
  return percent_encoded(text, [&](char c, std::size_t /*position*/) {
    return characters.find(c) == std::string_view::npos;
  });
}

}  // namespace postrider
