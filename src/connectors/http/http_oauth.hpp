#pragma once
/// \file
/// Gets an access token from an OAuth 2.0 token endpoint. Source: RFC 6749, sections 4.4 and 6.

#include <optional>
#include <string>

#include <postrider/clock.hpp>
#include <postrider/result.hpp>

namespace postrider::http {

struct TokenRequest {
  std::string url;
  std::string client_id;
  std::string client_secret;
  std::string scope;
  std::string refresh_token;  ///< If it is empty, the client credentials grant is used.
  bool basic_auth = false;    ///< sends the client's id and secret in a header, not in the form
  std::string ca_file;        ///< If it is empty, SSL_CERT_FILE or the system's CAs apply.
  bool uses_proxy_variables = false;  ///< such as https_proxy
  milliseconds timeout{0};
};

struct AccessToken {
  std::string value;  ///< printable ASCII without spaces
  std::optional<Timestamp> expires_at;
  std::string refresh_token;  ///< replaces that of the request, unless it is empty
};

/// Blocking: for at most the request's timeout.
/// Errors: `auth_failed` or `unavailable`, with no secret in the message.
[[nodiscard]] Result<AccessToken> fetch_access_token(const TokenRequest& request);

}  // namespace postrider::http
