#pragma once
/// \file
/// A TLS port for a Redis server or Sentinel, beside the plain one through which tests inspect it.

#include <string>

#include <postrider/broker/redis.hpp>

#include "support/servers/loopback.hpp"
#include "support/servers/test_authority.hpp"

namespace postrider::testing {

struct RedisTlsPort {
  /// Lines of redis.conf. The server requires a client certificate, as Redis does by default.
  [[nodiscard]] std::string settings(int on_port) const {
    return "tls-port " + std::to_string(on_port) + "\ntls-cert-file " + server.certificate_file +
           "\ntls-key-file " + server.key_file + "\ntls-ca-cert-file " + authority.ca_file() + "\n";
  }
  void give_files_to(RedisConnectionOptions& options) const {
    options.ca_file = authority.ca_file();
    options.certificate_file = client.certificate_file;
    options.key_file = client.key_file;
  }

  TemporaryFolder folder{"tls"};
  TestAuthority authority{folder.path(), "trusted"};
  CertificateFiles server = authority.issue("server", {{"localhost"}, {"127.0.0.1"}});
  CertificateFiles client = authority.issue("client", {{"client"}, {}});
  int port = free_port();
};

}  // namespace postrider::testing
