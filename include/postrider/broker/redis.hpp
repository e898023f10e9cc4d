#pragma once
/// \file
/// How publishers and consumers reach Redis.

#include <string>

#include <postrider/clock.hpp>

namespace postrider {

struct RedisConnectionOptions {
  /// redis://user:password@host:port/database. Of several servers (host:port,host:port) one that is
  /// a primary is used. rediss:// is refused: hiredis 0.14 has no TLS.
  std::string url;
  milliseconds connect_timeout{5'000};  ///< per server, with the login; 100 ms to 10 min
};

}  // namespace postrider
