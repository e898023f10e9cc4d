#include "broker/common/server_url.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "base/utf8.hpp"

namespace postrider::broker {
namespace {

constexpr auto npos = std::string_view::npos;

/// Removes and returns what precedes the first `separator`, or everything when there is none.
std::string_view take_until(std::string_view& text, std::string_view separator) {
  const auto head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), head.size() + separator.size()));
  return head;
}

/// Zero when `text` is not a number.
std::uint16_t number_of(std::string_view text, int base) {
  std::uint16_t number = 0;
  const auto* const end = text.data() + text.size();
  return std::from_chars(text.data(), end, number, base).ptr == end ? number : std::uint16_t{0};
}

Result<void> read_credentials(std::string_view text, ServerUrl& url) {
  // Logs show the user, so a secret must never be accepted in that place.
  if (text.find(':') == npos) {
    return bad_url("The URL has no password before its @; write user:password@ or :token@.");
  }
  const auto user = percent_decoded(take_until(text, ":"));
  const auto password = percent_decoded(text);
  if (!user || !password)
    return bad_url("The URL has a % that is not followed by two hex digits; write it as %25.");
  url.user = *user;
  url.password = *password;
  return {};
}

std::optional<ServerAddress> parse_address(std::string_view text, std::uint16_t port) {
  if (const auto colon = text.rfind(':'); colon != npos && !text.ends_with(']')) {
    port = number_of(text.substr(colon + 1), 10);
    text = text.substr(0, colon);
  }
  const bool bracketed = text.starts_with('[') && text.ends_with(']');
  if (bracketed) text = text.substr(1, text.size() - 2);
  const bool malformed = text.find_first_of(bracketed ? "[] ?#" : "[] ?#:") != npos;
  if (text.empty() || port == 0 || malformed || first_control(text)) return std::nullopt;
  return ServerAddress{std::string(text), port};
}

}  // namespace

Error bad_url(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "config", ""};
}

Result<ServerUrl> parse_server_url(std::string_view text, std::uint16_t default_port) {
  ServerUrl url;
  url.scheme = take_until(text, "://");
  if (const auto at = text.rfind('@'); at != npos) {
    if (auto read = read_credentials(text.substr(0, at), url); !read) return read.error();
    text.remove_prefix(at + 1);
  }
  auto servers = take_until(text, "/");
  url.path = text;
  do {
    const auto address = parse_address(take_until(servers, ","), default_port);
    if (!address) {
      return bad_url(
          "The URL has no valid server; write scheme://host:port with a port from 1 to 65535, and "
          "a comma between servers.");
    }
    url.servers.push_back(*address);
  } while (!servers.empty());
  return url;
}

}  // namespace postrider::broker
