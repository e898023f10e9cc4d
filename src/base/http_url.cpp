#include "base/http_url.hpp"

#include <algorithm>

#include "base/url.hpp"

namespace postrider {
namespace {

constexpr std::string_view plain_port = "80";
constexpr std::string_view tls_port = "443";

Error bad_url(std::string message) {
  return {ErrorCode::config_invalid, Disposition::stop, std::move(message), "http", ""};
}

bool take_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

// What may stand in a request line: neither spaces nor controls, nor what is not ASCII.
bool is_printable(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < '\x7f'; });
}

}  // namespace

std::string HttpUrl::authority() const {
  const auto name = host.find(':') == std::string::npos ? host : "[" + host + "]";
  return port == (tls ? tls_port : plain_port) ? name : name + ":" + port;
}

Result<HttpUrl> parse_http_url(std::string_view text) {
  HttpUrl url;
  url.tls = take_prefix(text, "https://");
  if (!url.tls && !take_prefix(text, "http://")) {
    return bad_url("The URL does not begin with http:// or https://; write it with one of them.");
  }
  url.port = url.tls ? tls_port : plain_port;
  if (!is_printable(text)) {
    return bad_url("The URL contains a space or a non-ASCII character; percent-encode it.");
  }
  text = text.substr(0, text.find('#'));  // A fragment is for the client alone.
  const auto end = std::min(text.find_first_of("/?"), text.size());
  const auto authority = text.substr(0, end);
  if (authority.find('@') != std::string_view::npos) {
    return bad_url(
        "The URL contains a user name or password; send them in an Authorization header instead.");
  }
  const auto server = split_host_and_port(authority);
  if (!server || server->host.empty()) {
    return bad_url("The URL has no host, or no port from 1 to 65535; correct it.");
  }
  url.host = server->host;
  if (server->port) url.port = std::to_string(*server->port);
  url.target = text.substr(end);
  if (!url.target.starts_with('/')) url.target.insert(0, "/");
  return url;
}

}  // namespace postrider
