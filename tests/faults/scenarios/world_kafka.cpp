#include <postrider/publisher/kafka.hpp>

#include "connectors/kafka/broker.hpp"
#include "faults/scenarios/world.hpp"

namespace postrider::scenarios {
namespace {

/// A topic of one partition on a real broker, so that arrivals have one order.
class KafkaDestination final : public DestinationHarness {
 public:
  KafkaDestination() {
    options_.cluster.url = "kafka://" + broker_->servers();
    options_.cluster.connect_timeout = milliseconds(testing::kafka_patience_ms);
    options_.topic = fresh_name();
    broker_->create_topic(options_.topic, 1);
  }

  std::unique_ptr<Publisher> open_publisher() override { return make_kafka_publisher(options_); }
  std::vector<std::string> received_ids() override {
    std::vector<std::string> ids;
    for (const auto& record : broker_->records(options_.topic))
      ids.push_back(record.headers.at("postrider-id"));
    return ids;
  }

 private:
  std::shared_ptr<testing::KafkaBroker> broker_ = testing::need_kafka();
  KafkaOptions options_;
};

}  // namespace

DestinationKind destination_kind() {
  return {"kafka", [] { return std::make_unique<KafkaDestination>(); },
          [] { return testing::need_kafka() != nullptr; }};
}

}  // namespace postrider::scenarios
