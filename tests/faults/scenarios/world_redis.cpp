#include "faults/scenarios/redis_destination.hpp"
#include "support/servers/need_server.hpp"

namespace postrider::scenarios {

DestinationKind destination_kind() {
  const auto make = [] {
    static testing::RedisServer server;
    RedisOptions options;
    options.url = server.url();
    return std::make_unique<RedisDestination>(server, options);
  };
  return {"redis", make, [] { return testing::need_server(testing::RedisServer::program); }};
}

}  // namespace postrider::scenarios
