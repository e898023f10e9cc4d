#pragma once
/// \file
/// How publishers and consumers reach NATS. With the first connection libnats starts threads of its
/// own and makes the process ignore SIGPIPE.

#include <string>

#include <postrider/clock.hpp>

namespace postrider {

struct NatsConnectionOptions {
  /// nats://user:password@host:port,host:port, or nats://:token@host. nats+tls:// demands TLS.
  std::string url;
  std::string credentials_file;  ///< a user's JWT and seed, as `nsc` writes them
  std::string ca_file;           ///< nats+tls: authorities to trust besides the system's
  std::string certificate_file;  ///< nats+tls: our own; with `key_file`
  std::string key_file;
  /// Of connecting to one server, and of a write to one that does not read; 100 ms to 10 min.
  milliseconds connect_timeout{5'000};
};

}  // namespace postrider
