#include "connectors/http/http_oauth.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/http_url.hpp"
#include "base/percent_encoding.hpp"
#include "connectors/http/http_client.hpp"
#include "connectors/http/http_options.hpp"

namespace postrider::http {
namespace {

/// For a token that does not say how long it is valid.
constexpr std::chrono::seconds assumed_token_lifetime{300};
constexpr std::chrono::seconds max_token_lifetime{86'400};

/// Returns a number as its digits too, because providers send `expires_in` in both forms.
std::string token_field(const nlohmann::json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end()) return {};
  if (found->is_number()) return found->dump();
  return found->is_string() ? found->get<std::string>() : std::string();
}

std::chrono::seconds seconds_field(const nlohmann::json& object, const char* name) {
  const auto digits = token_field(object, name);
  std::uint32_t number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return std::chrono::seconds(number);
}

/// Returns the claim `exp`, or zero if `token` is no JSON Web Token.
std::chrono::seconds claimed_expiry(std::string_view token) {
  token.remove_prefix(token.find('.') + 1);
  std::string claims(token.substr(0, token.find('.')));
  std::ranges::replace(claims, '-', '+');
  std::ranges::replace(claims, '_', '/');
  claims.append((4 - claims.size() % 4) % 4, '=');
  return seconds_field(nlohmann::json::parse(decode_base64(claims).value_or(""), nullptr, false),
                       "exp");
}

Timestamp token_expiry(const nlohmann::json& response, std::string_view token, Timestamp asked_at) {
  auto lifetime = seconds_field(response, "expires_in");
  if (lifetime.count() == 0) {
    lifetime = claimed_expiry(token) -
               std::chrono::ceil<std::chrono::seconds>(asked_at.time_since_epoch());
  }
  if (lifetime.count() <= 0) lifetime = assumed_token_lifetime;
  return asked_at + std::min(lifetime, max_token_lifetime);
}

Request token_post(const TokenRequest& request) {
  std::string form =
      request.refresh_token.empty() ? "grant_type=client_credentials" : "grant_type=refresh_token";
  const auto add = [&](std::string_view name, const std::string& value) {
    if (!value.empty()) form += fmt::format("&{}={}", name, uri_encoded(value));
  };
  add("scope", request.scope);
  add("refresh_token", request.refresh_token);
  HeaderLines lines{"Content-Type: application/x-www-form-urlencoded", "Accept: application/json",
                    "Expect:"};
  if (request.basic_auth) {
    lines.push_back("Authorization: Basic " +
                    encode_base64(request.client_id + ":" + request.client_secret));
  } else {
    add("client_id", request.client_id);
    add("client_secret", request.client_secret);
  }
  return {AttemptId(), request.url, std::move(lines),
          std::make_shared<const std::string>(std::move(form)), request.timeout};
}

/// Only the standard's own error codes are quoted, because other text might repeat a secret.
Error token_refusal(int status, const std::string& code) {
  if (status >= 500 || status == 429) {
    return {ErrorCode::unavailable, Disposition::retry,
            fmt::format("The OAuth token endpoint answered {}. Check its status.", status), "oauth",
            ""};
  }
  const bool is_standard = code == "invalid_request" || code == "invalid_client" ||
                           code == "invalid_grant" || code == "unauthorized_client" ||
                           code == "unsupported_grant_type" || code == "invalid_scope";
  return {
      ErrorCode::auth_failed, Disposition::stop,
      fmt::format("The OAuth token endpoint answered {}{} and gave no token. Check "
                  "oauth_token_url, the client's id and secret, the scope and any refresh token.",
                  status, is_standard ? " " + code : ""),
      "oauth", ""};
}

}  // namespace

Result<AccessToken> fetch_access_token(const TokenRequest& request) {
  const auto url = parse_http_url(request.url);
  if (!url) return url.error();
  HttpOptions transport;
  transport.url = request.url;
  transport.connect_timeout = request.timeout;
  transport.ca_file = request.ca_file;
  auto settings = trusted_endpoint_settings(std::move(transport), url->authority());
  settings.uses_proxy_variables = request.uses_proxy_variables;
  const auto asked_at = system_clock().wall();
  const auto response = Client(std::move(settings)).perform(token_post(request));
  if (response.fault) {
    return Error{ErrorCode::unavailable, Disposition::retry,
                 "No OAuth token was obtained. " + response.fault->detail, "oauth", ""};
  }
  const auto json = nlohmann::json::parse(response.answer.body(), nullptr, false);
  auto token = token_field(json, "access_token");
  if (response.status != 200 || token.empty() ||
      !std::ranges::all_of(token, [](char c) { return c > ' ' && c < '\x7f'; })) {
    return token_refusal(response.status, token_field(json, "error"));
  }
  const auto expires_at = token_expiry(json, token, asked_at);
  return AccessToken{std::move(token), expires_at, token_field(json, "refresh_token")};
}

}  // namespace postrider::http
