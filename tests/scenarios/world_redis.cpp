#include <postrider/publisher/redis.hpp>

#include "scenarios/world.hpp"
#include "servers/need_server.hpp"
#include "servers/redis_server.hpp"

namespace postrider::scenarios {
namespace {

class RedisDestination final : public DestinationHarness {
 public:
  RedisDestination() {
    options_.url = server().url();
    options_.stream = fresh_name();
    options_.create_stream = true;
    options_.connect_timeout = std::chrono::minutes(1);
  }

  std::unique_ptr<Publisher> open_publisher() override { return make_redis_publisher(options_); }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& fields : server().entries(options_.stream))
      ids.push_back(fields.at("postrider-id"));
    return ids;
  }

 private:
  static testing::RedisServer& server() {
    static testing::RedisServer shared;
    return shared;
  }

  RedisOptions options_;
};

}  // namespace

DestinationKind destination_kind() {
  return {"redis", [] { return std::make_unique<RedisDestination>(); },
          [] { return testing::need_server(testing::RedisServer::program); }};
}

}  // namespace postrider::scenarios
