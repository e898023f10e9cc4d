#include "base/words.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>

#include <fmt/format.h>

#include "base/utf8.hpp"

namespace postrider {
namespace {

/// Control characters, and invisible ones that break lines or change the direction of writing. The
/// joiners U+200C and U+200D are not among them, because emoji and several scripts need them.
bool steers_terminal(std::uint32_t code) {
  return code < 0x20 || (code >= 0x7F && code <= 0x9F) || code == 0x061C || code == 0x200B ||
         code == 0x200E || code == 0x200F || (code >= 0x2028 && code <= 0x202E) ||
         (code >= 0x2060 && code <= 0x206F) || code == 0xFEFF;
}

/// Requires valid UTF-8.
std::string with_controls_escaped(std::string_view text) {
  std::string shown;
  while (!text.empty()) {
    const auto lead = static_cast<unsigned char>(text.front());
    const auto ones = static_cast<unsigned>(std::countl_one(lead));
    const auto character = text.substr(0, std::max(ones, 1U));
    text.remove_prefix(character.size());
    std::uint32_t code = lead & (0x7FU >> ones);
    for (const char c : character.substr(1))
      code = code << 6U | (static_cast<unsigned char>(c) & 0x3FU);
    if (code == '\n' || code == '\r' || code == '\t') {
      shown += code == '\n' ? "\\n" : code == '\r' ? "\\r" : "\\t";
    } else {
      shown += steers_terminal(code) ? fmt::format("\\u{:04x}", code) : std::string(character);
    }
  }
  return shown;
}

}  // namespace

std::string harmless(std::string_view text) {
  if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; }))
    return std::string(text);
  constexpr std::string_view replacement_character = "\xEF\xBF\xBD";
  std::string shown;
  while (const auto invalid = first_invalid_utf8(text)) {
    shown.append(with_controls_escaped(text.substr(0, *invalid))).append(replacement_character);
    text.remove_prefix(*invalid + 1);
  }
  return shown.append(with_controls_escaped(text));
}

std::string shell_word(std::string_view text) {
  if (text.find_first_of("\"|;&<>()*? $`\\'{}[]#~!") == std::string_view::npos)
    return harmless(text);
  std::string word = "'";
  for (const char c : harmless(text))
    word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

std::string age_text(std::optional<milliseconds> age) {
  if (!age) return "-";
  struct Unit {
    std::int64_t in_seconds;
    char name;
  };
  constexpr std::array units{Unit{86'400, 'd'}, Unit{3600, 'h'}, Unit{60, 'm'}, Unit{1, 's'}};
  const auto seconds = age->count() / 1000;
  if (seconds == 0) return fmt::format("{}ms", std::max<std::int64_t>(age->count(), 0));
  for (std::size_t i = 0; i < units.size(); ++i) {
    const auto& unit = units.at(i);
    if (seconds < unit.in_seconds) continue;
    auto text = fmt::format("{}{}", seconds / unit.in_seconds, unit.name);
    const auto rest = seconds % unit.in_seconds;
    if (i + 1 == units.size() || rest / units.at(i + 1).in_seconds == 0) return text;
    return text + fmt::format(" {}{}", rest / units.at(i + 1).in_seconds, units.at(i + 1).name);
  }
  return "0s";
}

std::string counted(std::int64_t count, std::string_view noun) {
  const bool turns = noun.ends_with('y') && !noun.ends_with("ey");
  const auto plural =
      turns ? fmt::format("{}ies", noun.substr(0, noun.size() - 1)) : fmt::format("{}s", noun);
  return count == 1 ? fmt::format("1 {}", noun) : fmt::format("{} {}", count, plural);
}

}  // namespace postrider
