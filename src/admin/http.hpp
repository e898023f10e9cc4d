#pragma once
/// \file
/// Requests, responses and addresses as plain values, so that only the server sees Boost.Beast.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/result.hpp>

#include "base/text.hpp"

namespace postrider::admin {

struct Request {
  std::string method;
  std::string path;                            ///< still percent-encoded
  std::string query;                           ///< likewise; without the '?'
  std::map<std::string, std::string> headers;  ///< names in lower case; repeats joined by commas
  std::string body;
  std::string peer;  ///< IP address

  /// Empty when it is absent.
  [[nodiscard]] std::string_view header(const std::string& name) const;
};

struct Response {
  unsigned status = 200;
  std::string content_type;
  std::string body;
  std::map<std::string, std::string> headers = {};
};

/// An error as RFC 9457 describes it.
[[nodiscard]] Response problem(unsigned status, std::string_view detail);

using postrider::lower_case;
using postrider::percent_decoded;
using postrider::split;

struct ListenAddress {
  std::string ip;
  std::uint16_t port = 0;  ///< 0: any free one
  bool loopback = false;
};

/// "127.0.0.1:7678" or "[::1]:7678". Errors: `config_invalid`.
[[nodiscard]] Result<ListenAddress> parse_listen_address(std::string_view text);
/// "10.0.0.1" or "[::1]", as opposed to a name.
[[nodiscard]] bool is_ip_literal(std::string_view host);

[[nodiscard]] Error config_error(std::string message);

}  // namespace postrider::admin
