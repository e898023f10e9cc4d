// A real Kafka fails behind a running relay.

#include "connectors/brokers/relay_faults.hpp"

#include "connectors/kafka/broker.hpp"

namespace postrider::testing {
namespace {

class RelayedKafka final : public RelayedBroker {
 public:
  explicit RelayedKafka(KafkaBroker& broker) : broker_(broker) {
    proxy().tell("accept");
    proxy().tell("both pass");
  }

  std::string route() override {
    return "to = 'kafka://" + address() +
           "'\n[routes.kafka]\ntopic = '{type}'\nusername = 'named'\npassword = '" + password +
           "'\nproperties = ['topic.metadata.propagation.max.ms: 0', 'broker.address.ttl: 0']";
  }
  ChaosProxy& proxy() override { return broker_.named_proxy(); }
  void create(const std::string& topic) override { broker_.create_topic(topic, 1); }
  std::vector<Stored> stored(const std::string& topic) override {
    std::vector<Stored> all;
    for (const auto& record : broker_.records(topic))
      all.push_back({record.headers, record.value.value()});
    return all;
  }
  void restart() override {
    broker_.kill();
    broker_.start();
  }
  void set_password(const std::string& text) override { broker_.set_password("named", text); }

 private:
  KafkaBroker& broker_;
};

std::unique_ptr<RelayedBroker> make_relayed_kafka() {
  const auto broker = need_kafka();
  return broker ? std::make_unique<RelayedKafka>(*broker) : nullptr;
}

// librdkafka tries the addresses of a name in random order, and backs off between them.
const RelayedBrokerCase relayed_kafka{.name = "kafka",
                                      .make = make_relayed_kafka,
                                      .missing_code = "unknown_topic",
                                      .too_many_bytes = 9U << 20U,
                                      .too_large_code = "limit_exceeded",
                                      .deduplicates = true,
                                      .dead_addresses = 1};

INSTANTIATE_TEST_SUITE_P(Kafka, RelayFaults, ::testing::Values(relayed_kafka),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
