#pragma once
/// \file
/// scheme://[[user]:password@]host[:port][,host[:port]…][/path]

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <postrider/result.hpp>

#include "base/text.hpp"

namespace postrider::broker {

struct ServerAddress {
  std::string host;  ///< without the brackets of IPv6
  std::uint16_t port = 0;
  friend auto operator<=>(const ServerAddress&, const ServerAddress&) = default;
};

struct ServerUrl {
  std::string scheme;
  std::string user;                    ///< percent-decoded
  std::string password;                ///< percent-decoded
  std::vector<ServerAddress> servers;  ///< at least one
  std::string path;                    ///< without its slash
};

/// Errors: `config_invalid`; the URL is not quoted, as it may hold a secret.
[[nodiscard]] Result<ServerUrl> parse_server_url(std::string_view text, std::uint16_t default_port);

using postrider::percent_decoded;

/// For what a broker demands of its URL beyond the grammar.
[[nodiscard]] Error bad_url(std::string message);

}  // namespace postrider::broker
