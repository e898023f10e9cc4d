#include "connectors/telegram/telegram_markup.hpp"

#include <cctype>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/http_fields.hpp"

namespace postrider::telegram {
namespace {

constexpr auto nowhere = std::string_view::npos;

Error bad_markup(std::size_t offset, std::string_view mistake) {
  return {ErrorCode::invalid_argument, Disposition::reject,
          fmt::format("text has {} at byte {}. Correct the markup, or escape the character.",
                      mistake, offset),
          "telegram", ""};
}

bool is_among(char character, std::string_view set) {
  return set.find(character) != nowhere;
}

/// The '>' of the tag that begins at `at`; one in a quoted attribute does not count.
std::size_t end_of_tag(std::string_view text, std::size_t at) {
  while (at != nowhere && text[at] != '>') {
    if (is_among(text[at], "\"'")) at = text.find(text[at], at + 1);
    if (at != nowhere) at = text.find_first_of(">\"'", at + 1);
  }
  return at;
}

/// The last byte of "&amp;" or "&#38;". Telegram does not insist on the semicolon.
std::size_t end_of_reference(std::string_view text, std::size_t at) {
  const auto continues = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '#' || c == ';';
  };
  while (text[at] != ';' && at + 1 < text.size() &&
         continues(static_cast<unsigned char>(text[at + 1])))
    ++at;
  return at;
}

Result<std::string> strip_html(std::string_view text) {
  std::string plain;
  std::vector<std::pair<std::string, std::size_t>> open;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '<') {
      plain += text[at];
      if (text[at] == '&') at = end_of_reference(text, at);
      continue;
    }
    const auto end = end_of_tag(text, at);
    if (end == nowhere) return bad_markup(at, "a tag without a closing '>'");
    const auto tag = text.substr(at + 1, end - at - 1);
    auto name = lower_case(tag.substr(0, tag.find_first_of(" \t\r\n")));
    if (!name.starts_with('/')) {
      open.emplace_back(std::move(name), at);
    } else if (!open.empty() && (name == "/" || name.substr(1) == open.back().first)) {
      open.pop_back();
    } else {
      return bad_markup(at, "an end tag that does not match");
    }
    at = end;
  }
  if (!open.empty()) return bad_markup(open.back().second, "a tag that is not closed");
  return plain;
}

/// The last byte of the next unescaped `mark`. What stands before it is added to `passed`.
std::size_t skip_to(std::string_view mark, std::string_view text, std::size_t at,
                    std::string& passed) {
  for (; at < text.size(); ++at) {
    if (text.substr(at).starts_with(mark)) return at + mark.size() - 1;
    if (text[at] == '\\' && at + 1 < text.size()) ++at;
    passed += text[at];
  }
  return nowhere;
}

/// The last byte of the code, or the address of a link, that begins at `at`.
std::size_t skip_verbatim(std::string_view text, std::size_t at, std::string& plain) {
  std::string passed;
  if (text[at] == ']') return skip_to(")", text, at, passed);
  if (!text.substr(at).starts_with("```")) return skip_to("`", text, at + 1, plain);
  const auto end = skip_to("```", text, at + 3, passed);
  const auto after_language = passed.find_first_not_of(" \t\r\n", passed.find_first_of(" \t\r\n"));
  plain.append(passed, after_language == nowhere ? 0 : after_language);
  return end;
}

Result<std::string> strip_markdown(std::string_view text) {
  std::string plain;
  std::map<char, std::size_t> open;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto rest = text.substr(at);
    if (rest[0] == '\\' && rest.size() > 1) {
      plain += text[++at];
    } else if (rest[0] == '`' || rest.starts_with("](")) {
      const auto begin = std::exchange(at, skip_verbatim(text, at, plain));
      if (at == nowhere) return bad_markup(begin, "code or a link that is not closed");
    } else if (is_among(rest[0], "*_~")) {
      if (!open.emplace(rest[0], at).second) open.erase(rest[0]);
    } else if (is_among(rest[0], "()#+-={}.!") && !rest.starts_with("![")) {
      return bad_markup(at, "a reserved character");
    } else if (!is_among(rest[0], "![]|>\r")) {
      plain += rest[0];
    }
  }
  if (!open.empty()) return bad_markup(open.begin()->second, "a style that is not closed");
  return plain;
}

}  // namespace

Result<std::string> strip_markup(std::string_view text, std::string_view parse_mode) {
  return parse_mode == "html" ? strip_html(text) : strip_markdown(text);
}

}  // namespace postrider::telegram
