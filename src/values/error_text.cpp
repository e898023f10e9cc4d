#include <postrider/error_text.hpp>

#include <algorithm>

#include "base/utf8.hpp"

namespace postrider {
namespace {

constexpr std::string_view omission_line = "\n[...]\n";

std::string clean_lines(std::string_view text) {
  std::string cleaned;
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    cleaned += clean_text(line, line.size());
    if (!text.empty()) cleaned += '\n';
  }
  return cleaned;
}

std::string without_middle(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return clean_lines(text);
  // The cut before the tail moves to the start of a character, which adds up to three bytes.
  const auto half = (max_bytes - omission_line.size() - 3) / 2;
  const auto tail = text.substr(utf8_prefix(text, text.size() - half).size());
  return clean_lines(utf8_prefix(text, half)).append(omission_line) +
         clean_lines(tail.substr(tail.size() - std::min(tail.size(), half + 3)));
}

}  // namespace

ErrorText ErrorText::of(std::string_view type, std::string_view message, std::string_view stack) {
  return {clean_text(type, max_type_bytes), without_middle(message, max_message_bytes),
          without_middle(stack, max_stack_bytes)};
}

}  // namespace postrider
