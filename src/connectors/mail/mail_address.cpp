#include "connectors/mail/mail_address.hpp"

#include <algorithm>
#include <memory>

#ifdef POSTRIDER_HAS_IDN2
#include <idn2.h>
#endif

#include "base/base64.hpp"
#include "base/percent_encoding.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace postrider::mail {
namespace {

constexpr std::size_t max_address_bytes = 254;

/// Words of letters, digits, non-ASCII characters and `marks`, with single dots between them.
bool is_dotted(std::string_view text, std::string_view marks) {
  const auto allowed = [&](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           static_cast<unsigned char>(c) >= 0x80 || marks.find(c) != std::string_view::npos;
  };
  return !text.empty() && !text.starts_with('.') && !text.ends_with('.') &&
         text.find("..") == std::string_view::npos && std::ranges::all_of(text, allowed);
}

std::string_view without_spaces(std::string_view text) {
  while (text.starts_with(' '))
    text.remove_prefix(1);
  while (text.ends_with(' '))
    text.remove_suffix(1);
  return text;
}

/// Reads an encoded word of RFC 2047 in UTF-8, such as "=?utf-8?q?J=C3=BCrgen?=".
std::optional<std::string> decoded_word(const std::string& word) {
  const auto start = lower_case(word.substr(0, 10));
  if (word.size() < start.size() + 2 || !word.ends_with("?=")) return std::nullopt;
  const auto content = word.substr(start.size(), word.size() - start.size() - 2);
  if (start == "=?utf-8?b?") return decode_base64(content);
  if (start != "=?utf-8?q?") return std::nullopt;
  auto escaped = with_encoded(content, "%");
  std::ranges::replace(escaped, '=', '%');
  std::ranges::replace(escaped, '_', ' ');
  return percent_decoded(escaped);
}

/// The mail libraries of Python, Go and Java write a name that is not ASCII as encoded words.
std::string with_decoded_words(std::string_view text) {
  if (!text.contains("=?")) return std::string(text);
  std::string name;
  bool follows_encoded = true;  // The space between two encoded words is no part of the name.
  for (const auto& word : split(text, ' ')) {
    const auto decoded = decoded_word(word);
    if (!name.empty() && !(decoded && follows_encoded)) name += ' ';
    name += decoded.value_or(word);
    follows_encoded = decoded.has_value();
  }
  return first_invalid_utf8(name) ? std::string(text) : name;
}

/// Returns nothing if `text` could be the beginning of an address list.
std::optional<std::string> parse_name(std::string_view text) {
  if (text.size() < 2 || !text.starts_with('"') || !text.ends_with('"')) {
    if (text.find_first_of("<>@") != std::string_view::npos) return std::nullopt;
    return with_decoded_words(text);
  }
  std::string name;
  for (std::size_t i = 1; i + 1 < text.size(); ++i) {
    if (text[i] == '"') return std::nullopt;
    if (text[i] == '\\') ++i;
    name += text[i];
  }
  return name;
}

}  // namespace

bool is_address(std::string_view text) {
  const auto at = text.find('@');
  // Mail programs decode "=?…?=" even inside an address, and would show another one.
  return at != std::string_view::npos && text.size() <= max_address_bytes &&
         !first_invalid_utf8(text) && text.find("=?") == std::string_view::npos &&
         is_dotted(text.substr(0, at), "!#$%&'*+-/=?^_`{|}~") &&
         is_dotted(text.substr(at + 1), "-");
}

bool is_ascii(std::string_view text) noexcept {
  return std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; });
}

std::optional<std::string> parse_address(std::string_view text) {
  if (!is_address(text)) return std::nullopt;
#ifdef POSTRIDER_HAS_IDN2
  const std::string domain(text.substr(text.find('@') + 1));
  if (is_ascii(domain)) return std::string(text);
  char* converted = nullptr;
  const int result =
      idn2_to_ascii_8z(domain.c_str(), &converted, IDN2_NFC_INPUT | IDN2_NONTRANSITIONAL);
  const std::unique_ptr<char, void (*)(void*)> owner(converted, idn2_free);
  if (result != IDN2_OK) return std::nullopt;
  // The conversion maps wide characters to ASCII ones, which may be special.
  auto address = std::string(text.substr(0, text.find('@') + 1)) + converted;
  return is_address(address) ? std::optional(address) : std::nullopt;
#else
  return std::string(text);
#endif
}

std::optional<Mailbox> parse_mailbox(std::string_view text) {
  text = without_spaces(text);
  if (const auto bare = parse_address(text)) return Mailbox{"", *bare};
  const auto open = text.rfind('<');
  if (open == std::string_view::npos || !text.ends_with('>')) return std::nullopt;
  const auto address = parse_address(text.substr(open + 1, text.size() - open - 2));
  const auto name = parse_name(without_spaces(text.substr(0, open)));
  if (!name || !address) return std::nullopt;
  return Mailbox{*name, *address};
}

}  // namespace postrider::mail
