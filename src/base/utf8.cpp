#include "base/utf8.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>

#include <utf8.h>

namespace postrider {
namespace {

std::uint8_t byte_at(std::string_view text, std::size_t at) {
  return static_cast<std::uint8_t>(text[at]);
}

bool is_control(std::uint8_t byte) {
  return byte < 0x20 || byte == 0x7F;
}

bool is_continuation(std::uint8_t byte) {
  return (byte & 0xC0U) == 0x80U;
}

/// Returns the length of the whole words of ASCII at the start, which are most of most payloads.
std::size_t ascii_words(std::string_view text) {
  std::size_t at = 0;
  for (std::uint64_t word = 0; at + sizeof word <= text.size(); at += sizeof word) {
    std::memcpy(&word, text.data() + at, sizeof word);
    if ((word & 0x8080808080808080U) != 0) break;
  }
  return at;
}

}  // namespace

std::optional<std::size_t> first_invalid_utf8(std::string_view text) noexcept {
  const auto rest = text.substr(ascii_words(text));
  const auto left =
      static_cast<std::size_t>(rest.end() - utf8::find_invalid(rest.begin(), rest.end()));
  return left == 0 ? std::nullopt : std::optional(text.size() - left);
}

std::optional<std::size_t> first_control(std::string_view text) noexcept {
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (is_control(byte_at(text, at))) return at;
  }
  return std::nullopt;
}

std::string_view utf8_prefix(std::string_view text, std::size_t bytes) noexcept {
  if (text.size() <= bytes) return text;
  while (bytes > 0 && is_continuation(byte_at(text, bytes)))
    --bytes;
  return text.substr(0, bytes);
}

std::string clean_text(std::string_view text, std::size_t bytes) {
  // The last character that begins within the limit can have three more bytes.
  std::string cleaned(text.substr(0, std::min(text.size(), bytes) + 3));
  for (auto at = cleaned.begin(); (at = utf8::find_invalid(at, cleaned.end())) != cleaned.end();)
    *at = '?';
  std::ranges::replace_if(
      cleaned, [](char c) { return is_control(static_cast<std::uint8_t>(c)); }, ' ');
  cleaned.resize(utf8_prefix(cleaned, bytes).size());
  return cleaned;
}

}  // namespace postrider
