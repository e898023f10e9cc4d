#include <algorithm>
#include <array>
#include <cctype>

#include "base/text.hpp"
#include "base/url.hpp"
#include "registry/registry.hpp"

namespace postrider::registry {
namespace {

constexpr std::string_view mask = "***";

bool speaks_of_secret(std::string_view name) {
  const auto lower = lower_case(name);
  constexpr std::array<std::string_view, 5> words{"pass", "secret", "token", "key", "credential"};
  return std::any_of(words.begin(), words.end(),
                     [&](auto word) { return lower.find(word) != std::string::npos; });
}

// Up to the last @, and not only up to the first slash: a password that was not encoded may hold
// either, and hiding too much is the smaller evil.
std::string without_password(std::string_view text) {
  const auto at = text.rfind('@');
  if (at == std::string_view::npos) return std::string(text);
  const auto user_end = std::min(text.find(':'), at);
  std::string shown(text.substr(0, user_end));
  if (user_end < at) shown.append(1, ':').append(mask);
  return shown.append(text.substr(at));
}

std::string without_secret_parameters(std::string_view query) {
  std::string shown;
  for (const auto& parameter : query_parameters(query)) {
    const bool secret = parameter.value && speaks_of_secret(parameter.name);
    if (!shown.empty()) shown += '&';
    shown += secret ? std::string(parameter.name).append("=").append(mask) : parameter.text;
  }
  return shown;
}

// The id before the colon is public, and so is a reference that has not been looked up.
std::string without_bot_secret(std::string_view token) {
  if (token.starts_with("${") && token.ends_with('}')) return std::string(token);
  const auto id_end = token.find_first_not_of("0123456789");
  const bool has_id = id_end != std::string_view::npos && token[id_end] == ':';
  return std::string(token.substr(0, has_id ? id_end + 1 : 0)).append(mask);
}

// A long run of letters and digits that is not a plain word, or something as long as a UUID.
bool looks_like_token(std::string_view segment) {
  constexpr std::size_t min_run = 16;
  constexpr std::size_t min_length = 32;
  if (segment.find("${") != std::string_view::npos) return false;
  const auto is_random = [](unsigned char c) { return std::isdigit(c) || std::isupper(c); };
  if (std::ranges::none_of(segment, is_random)) return false;
  std::size_t run = 0;
  for (const char c : segment) {
    run = std::isalnum(static_cast<unsigned char>(c)) != 0 ? run + 1 : 0;
    if (run >= min_run) return true;
  }
  return segment.size() >= min_length;
}

}  // namespace

std::string redacted(std::string_view url) {
  if (url.size() > 1 && url.starts_with('"') && url.ends_with('"')) {  // as a setting is shown
    return std::string(1, '"').append(redacted(url.substr(1, url.size() - 2))).append(1, '"');
  }
  if (constexpr std::string_view bot = "telegram:"; lower_case(url).starts_with(bot)) {
    return std::string(bot).append(without_bot_secret(url.substr(bot.size())));
  }
  const auto scheme_end = url.find("://");
  if (scheme_end == std::string_view::npos) return std::string(url);
  const auto body = url.substr(scheme_end + 3);
  std::string shown(url.substr(0, scheme_end + 3));
  const auto question = body.find('?');
  if (question == std::string_view::npos) return shown.append(without_password(body));
  // With an @ behind it the question mark may belong to a password; then nothing is sure.
  const auto query = body.substr(question + 1);
  if (query.find('@') != std::string_view::npos) {
    const auto rest = without_secret_parameters(query);
    return shown.append(mask).append(rest.substr(std::min(rest.rfind('@'), rest.size())));
  }
  shown.append(without_password(body.substr(0, question)));
  return shown.append(1, '?').append(without_secret_parameters(query));
}

std::string displayed(std::string_view url) {
  auto shown = redacted(url);
  const auto scheme_end = shown.find("://");
  const auto scheme = lower_case(shown.substr(0, scheme_end));
  if (scheme_end == std::string::npos || !(scheme.ends_with("http") || scheme.ends_with("https"))) {
    return shown;
  }
  constexpr auto separators = "/?&=\"";
  for (auto at = shown.find_first_of("/?", scheme_end + 3); at < shown.size();
       at = shown.find_first_of(separators, at + 1)) {
    const auto end = std::min(shown.find_first_of(separators, at + 1), shown.size());
    if (looks_like_token(std::string_view(shown).substr(at + 1, end - at - 1))) {
      shown.replace(at + 1, end - at - 1, mask);
    }
  }
  return shown;
}

}  // namespace postrider::registry
