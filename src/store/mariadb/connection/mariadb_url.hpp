#pragma once
/// \file
/// The URL of a MariaDB, taken apart. Its form stands at `MariadbOptions`.
///
/// Thread safety: functions without state.

#include <cstdint>
#include <string>
#include <vector>

#include <postrider/result.hpp>

namespace postrider::store::mariadb {

/// How much a connection with TLS insists on, in ascending order.
enum class TlsMode : std::uint8_t {
  preferred,  ///< nothing: without TLS on the server, the connection is plain
  required,   ///< encryption
  verify_ca,  ///< a certificate that `tls_ca` has signed
  verify      ///< a trusted certificate with the host's name
};

struct Address {
  std::string user;
  std::string password;
  std::string host;
  unsigned port = 3306;
  std::string database;
  std::string socket;  ///< empty: over TCP
  bool tls = false;
  std::string tls_ca;
  bool port_given = false;
  TlsMode tls_mode = TlsMode::verify;
  friend bool operator==(const Address&, const Address&) = default;
};

/// Errors: `config_invalid`. The URL is not quoted: it may hold a password.
[[nodiscard]] Result<Address> parse_url(const std::string& url);

/// The same for a URL that may have several hosts, with commas between them.
[[nodiscard]] Result<std::vector<Address>> parse_hosts(const std::string& url);

}  // namespace postrider::store::mariadb
