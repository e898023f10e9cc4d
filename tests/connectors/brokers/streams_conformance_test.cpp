// NATS JetStream and Redis Streams against the suite that defines a publisher.

#include "connectors/brokers/nats_harness.hpp"
#include "connectors/brokers/redis_harness.hpp"

namespace postrider::testing {
namespace {

INSTANTIATE_TEST_SUITE_P(Nats, PublisherConformance,
                         ::testing::Values(PublisherCase{"plain", harness_maker<NatsHarness>()},
                                           PublisherCase{"tls_without_deduplication",
                                                         harness_maker<NatsHarness>(false, true)}),
                         case_name);

INSTANTIATE_TEST_SUITE_P(
    Redis, PublisherConformance,
    ::testing::Values(PublisherCase{"plain", harness_maker<RedisHarness>()},
                      PublisherCase{"tls", harness_maker<RedisHarness>("both pass", true)},
                      PublisherCase{"slow_network", harness_maker<RedisHarness>("both delay 3")}),
    case_name);

}  // namespace
}  // namespace postrider::testing
