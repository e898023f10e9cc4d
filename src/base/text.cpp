#include "base/text.hpp"

#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>

namespace postrider {
namespace {

constexpr auto needs_escape = [] {
  std::array<bool, 256> table{};
  for (std::size_t byte = 0; byte < table.size(); ++byte)
    table[byte] = byte < 0x20 || byte == '"' || byte == '\\';
  return table;
}();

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
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (!needs_escape[static_cast<unsigned char>(c)]) continue;
    append_escape(out.append(text.substr(copied, at - copied)), c);
    copied = at + 1;
  }
  out.append(text.substr(copied)).push_back('"');
}

}  // namespace postrider
