// Kafka, real and mock, against the suite that defines a publisher.

#include <postrider/publisher/kafka.hpp>
#include <postrider/testing/publisher_conformance.hpp>

#include "connectors/kafka/broker.hpp"

namespace postrider::testing {
namespace {

class KafkaHarness final : public PublisherHarness {
 public:
  explicit KafkaHarness(std::shared_ptr<TestCluster> cluster) : cluster_(std::move(cluster)) {
    options_.cluster.url = cluster_->url();
    options_.cluster.connect_timeout = milliseconds(kafka_patience_ms);
    options_.topic = fresh_topic_name();
    cluster_->create_topic(options_.topic, 1);
  }

  std::unique_ptr<Publisher> open_publisher() override { return make_kafka_publisher(options_); }
  std::vector<Received> received() override { return cluster_->received(options_.topic); }
  bool take_down() override { return set(&TestCluster::set_down, true); }
  bool bring_up() override { return set(&TestCluster::set_down, false); }
  bool freeze() override { return set(&TestCluster::set_frozen, true); }
  bool thaw() override { return set(&TestCluster::set_frozen, false); }

 private:
  bool set(void (TestCluster::*fault)(bool), bool on) {
    (*cluster_.*fault)(on);
    return true;
  }

  std::shared_ptr<TestCluster> cluster_;
  KafkaOptions options_;
};

std::unique_ptr<PublisherHarness> on_mock() {
  static const auto mock = std::make_shared<MockCluster>();  // Ending one takes a second.
  return std::make_unique<KafkaHarness>(mock);
}

std::unique_ptr<PublisherHarness> on_broker() {
  const auto broker = need_kafka();
  return broker ? std::make_unique<KafkaHarness>(broker) : nullptr;
}

INSTANTIATE_TEST_SUITE_P(Kafka, PublisherConformance,
                         ::testing::Values(PublisherCase{"mock", on_mock},
                                           PublisherCase{"real", on_broker}),
                         case_name);

}  // namespace
}  // namespace postrider::testing
