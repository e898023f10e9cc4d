// A real Kafka against the suite that defines a consumer.

#include <postrider/consumer/kafka.hpp>
#include <postrider/publisher/kafka.hpp>

#include "connectors/kafka/broker.hpp"
#include "features/inbox/consumer_suite.hpp"

namespace postrider::testing {
namespace {

class KafkaGroup final : public ConsumerHarness {
 public:
  explicit KafkaGroup(KafkaBroker& broker) {
    options_.cluster.url = broker.url();
    options_.cluster.connect_timeout = options_.session_timeout = milliseconds(kafka_patience_ms);
    options_.topic = options_.group = fresh_topic_name();
    broker.create_topic(options_.topic, 3);
  }

  std::unique_ptr<Publisher> publisher() override {
    return make_kafka_publisher({options_.cluster, options_.topic, {}});
  }
  std::unique_ptr<Consumer> consumer() override { return make_kafka_consumer(options_); }
  std::vector<std::string> program() override {
    return {POSTRIDER_TEST_BIN_DIR "/kafka-receiver", options_.cluster.url, options_.topic};
  }

 private:
  KafkaConsumerOptions options_;
};

std::unique_ptr<ConsumerHarness> make_group() {
  const auto broker = need_kafka();
  return broker ? std::make_unique<KafkaGroup>(*broker) : nullptr;
}

INSTANTIATE_TEST_SUITE_P(Kafka, ConsumerConformance,
                         ::testing::Values(ConsumerBackend{"real", make_group}),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
