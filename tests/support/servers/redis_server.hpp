#pragma once
/// \file
/// A real Redis, and a view of it that shares no code with the product.

#include <map>
#include <string>
#include <vector>

#include "support/servers/server_process.hpp"

namespace postrider::testing {

class RedisServer : public ServerProcess {
 public:
  static constexpr const char* program = "redis-server";
  using Fields = std::map<std::string, std::string, std::less<>>;

  /// `settings` are lines of redis.conf.
  explicit RedisServer(const std::string& settings = "");
  /// Starts a Sentinel. `settings` are lines of sentinel.conf.
  struct Sentinel {
    std::string settings;
  };
  explicit RedisServer(const Sentinel& sentinel);

  [[nodiscard]] std::string url() const { return "redis://" + address(); }
  /// All strings and numbers of the reply, flattened. An error reply throws.
  std::vector<std::string> call(const std::vector<std::string>& command) const;
  [[nodiscard]] std::vector<Fields> entries(const std::string& stream) const;
};

}  // namespace postrider::testing
