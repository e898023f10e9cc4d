// NATS JetStream and Redis Streams fail behind a running relay.

#include "connectors/brokers/nats_harness.hpp"
#include "connectors/brokers/redis_harness.hpp"
#include "connectors/brokers/relay_faults.hpp"

namespace postrider::testing {
namespace {

template <class Harness>
class RelayedStreams : public RelayedBroker {
 public:
  static constexpr const char* program = Harness::program;

  ChaosProxy& proxy() override { return harness_.proxy(); }
  void restart() override { harness_.restart(); }
  void set_password(const std::string& text) override { harness_.set_password(text); }

 protected:
  std::string route_to(const std::string& scheme) {
    return "to = '" + scheme + "://relay:" + password + "@" + address() + "'\n[routes." + scheme +
           "]\n";
  }

  Harness harness_;
};

class RelayedNats final : public RelayedStreams<NatsHarness> {
 public:
  std::string route() override { return route_to("nats") + "subject = '{type}.changed'"; }
  void create(const std::string& stream) override {
    harness_.server.add_stream(stream, R"(,"max_msg_size":1048576)");
  }
  std::vector<Stored> stored(const std::string& stream) override {
    std::vector<Stored> all;
    for (const auto& message : harness_.server.messages(stream))
      all.push_back({message.headers, message.body});
    return all;
  }
};

class RelayedRedis final : public RelayedStreams<RedisHarness> {
 public:
  RelayedRedis() { harness_.limit_message_size(); }

  std::string route() override { return route_to("redis") + "stream = '{type}'"; }
  void create(const std::string& stream) override {
    harness_.server.call({"XGROUP", "CREATE", stream, "readers", "0", "MKSTREAM"});
  }
  std::vector<Stored> stored(const std::string& stream) override {
    std::vector<Stored> all;
    for (const auto& fields : harness_.server.entries(stream))
      all.push_back({fields, fields.at("payload")});
    return all;
  }
};

const RelayedBrokerCase relayed_nats{.name = "nats",
                                     .make = harness_maker<RelayedNats>(),
                                     .missing_code = "stream_missing",
                                     .too_many_bytes = BrokerHarness::too_many_bytes,
                                     .too_large_code = "limit_exceeded",
                                     .deduplicates = true};
// Redis also ends the connection, and may reset it before its reason has arrived.
const RelayedBrokerCase relayed_redis{.name = "redis",
                                      .make = harness_maker<RelayedRedis>(),
                                      .missing_code = "stream_missing",
                                      .too_many_bytes = BrokerHarness::too_many_bytes,
                                      .too_large_code = "limit_exceeded|connection_lost"};

INSTANTIATE_TEST_SUITE_P(Streams, RelayFaults, ::testing::Values(relayed_nats, relayed_redis),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
