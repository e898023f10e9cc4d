#pragma once
/// \file
/// How publishers and consumers reach Redis.

#include <string>

#include <postrider/clock.hpp>

namespace postrider {

struct RedisConnectionOptions {
  /// redis://user:password@host:port/database. Of several servers (host:port,host:port) one that is
  /// a primary is used. rediss:// uses TLS, and verifies the certificate chain and the host name.
  /// One node of a Redis Cluster is enough to find the others.
  ///
  /// With redis+sentinel://user:password@host:port,host:port/name/database, or rediss+sentinel://,
  /// the servers are Sentinels, which are asked for the primary of that name.
  std::string url;
  milliseconds connect_timeout{5'000};  ///< per server, with the login; 100 ms to 10 min
  std::string ca_file = {};             ///< trusted CAs; empty: the system's
  std::string certificate_file = {};    ///< a client certificate, with `key_file`
  std::string key_file = {};
  /// The login for Sentinels. Without it, a Sentinel that asks for a login gets that of the URL.
  std::string sentinel_username = {};
  std::string sentinel_password = {};
};

}  // namespace postrider
