#pragma once
/// \file
/// A Redis stream as the destination of scenarios.

#include <postrider/publisher/redis.hpp>

#include "faults/scenarios/world.hpp"
#include "support/servers/redis_server.hpp"

namespace postrider::scenarios {

class RedisDestination final : public DestinationHarness {
 public:
  /// `options` say how to reach `server`.
  RedisDestination(testing::RedisServer& server, RedisOptions options)
      : server_(server), options_(std::move(options)) {
    options_.stream = fresh_name();
    options_.create_stream = true;
    options_.connect_timeout = std::chrono::minutes(1);
  }

  std::unique_ptr<Publisher> open_publisher() override { return make_redis_publisher(options_); }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& fields : server_.entries(options_.stream))
      ids.push_back(fields.at("postrider-id"));
    return ids;
  }

 private:
  testing::RedisServer& server_;
  RedisOptions options_;
};

}  // namespace postrider::scenarios
