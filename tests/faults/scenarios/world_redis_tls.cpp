#include "connectors/brokers/redis_tls_port.hpp"
#include "faults/scenarios/redis_destination.hpp"
#include "support/servers/need_server.hpp"

namespace postrider::scenarios {

DestinationKind destination_kind() {
  const auto make = [] {
    static const testing::RedisTlsPort tls{};
    static testing::RedisServer server(tls.settings(tls.port));
    RedisOptions options;
    options.url = "rediss://127.0.0.1:" + std::to_string(tls.port);
    tls.give_files_to(options);
    return std::make_unique<RedisDestination>(server, options);
  };
  return {"redis_tls", make, [] { return testing::need_server(testing::RedisServer::program); }};
}

}  // namespace postrider::scenarios
