#include "base/text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace postrider {
namespace {

constexpr auto needs_escape = [] {
  std::array<bool, 256> table{};
  for (std::size_t byte = 0; byte < table.size(); ++byte)
    table[byte] = byte < 0x20 || byte == '"' || byte == '\\';
  return table;
}();

/// Whether none of the eight bytes of `word` needs an escape.
bool is_plain_word(std::uint64_t word) {
  constexpr std::uint64_t ones = 0x0101010101010101U;
  // Subtracting sets a top bit that was clear only if some byte is below `limit`.
  const auto below = [](std::uint64_t bytes, std::uint64_t limit) {
    return (bytes - ones * limit) & ~bytes & ones * 0x80U;
  };
  return (below(word, 0x20) | below(word ^ ones * '"', 1) | below(word ^ ones * '\\', 1)) == 0;
}

/// Returns the number of bytes before the first one that needs an escape.
std::size_t unescaped_length(std::string_view text) {
  std::size_t at = 0;
  for (std::uint64_t word = 0; at + sizeof word <= text.size(); at += sizeof word) {
    std::memcpy(&word, &text[at], sizeof word);
    if (!is_plain_word(word)) break;
  }
  while (at < text.size() && !needs_escape[static_cast<unsigned char>(text[at])])
    ++at;
  return at;
}

void append_escape(std::string& out, char c) {
  constexpr std::string_view escaped = "\"\\\b\f\n\r\t";
  constexpr std::string_view letters = "\"\\bfnrt";
  constexpr std::string_view digits = "0123456789abcdef";
  out.push_back('\\');
  if (c == '"') return out.push_back(c);  // A JSON payload is full of them.
  if (const auto at = escaped.find(c); at != std::string_view::npos)
    return out.push_back(letters[at]);
  const auto code = static_cast<std::size_t>(static_cast<unsigned char>(c));
  out.append({'u', '0', '0', digits[code / 16], digits[code % 16]});
}

}  // namespace

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (auto& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

std::string upper_case(std::string_view text) {
  std::string upper(text);
  for (auto& c : upper) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  }
  return upper;
}

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view blanks = " \t\r\n";
  const auto first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

std::string_view take_until(std::string_view& text, std::string_view separator) {
  const auto head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), head.size() + separator.size()));
  return head;
}

std::vector<std::string> split(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (auto end = text.find(separator); end != text.npos; end = text.find(separator)) {
    parts.emplace_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  parts.emplace_back(text);
  return parts;
}

std::optional<std::string> percent_decoded(std::string_view text) {
  std::string decoded;
  for (auto at = text.find('%'); at != std::string_view::npos; at = text.find('%')) {
    if (text.size() < at + 3) return std::nullopt;
    std::uint8_t byte = 0;
    const auto* const end = text.data() + at + 3;
    if (std::from_chars(end - 2, end, byte, 16).ptr != end || byte == 0) return std::nullopt;
    decoded.append(text.substr(0, at)).push_back(static_cast<char>(byte));
    text.remove_prefix(at + 3);
  }
  return decoded.append(text);
}

void append_json_string(std::string& out, std::string_view text) {
  out.push_back('"');
  for (auto at = unescaped_length(text); at < text.size(); at = unescaped_length(text)) {
    append_escape(out.append(text.data(), at), text[at]);
    text.remove_prefix(at + 1);
  }
  out.append(text).push_back('"');
}

}  // namespace postrider
