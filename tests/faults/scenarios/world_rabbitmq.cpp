#include <string>

#include <postrider/publisher/amqp.hpp>

#include "faults/scenarios/world.hpp"
#include "support/servers/need_rabbitmq.hpp"
#include "support/servers/rabbitmq_server.hpp"
#include "support/servers/rabbitmq_session.hpp"

namespace postrider::scenarios {
namespace {

/// An exchange and a queue of its own on the shared server.
class RabbitmqDestination final : public DestinationHarness {
 public:
  RabbitmqDestination() : session_(testing::shared_rabbitmq().ports().amqp) {
    session_.declare_exchange(name_);
    session_.declare_queue(name_, {});
    session_.bind(name_, name_, "#");
  }
  ~RabbitmqDestination() override {
    session_.delete_queue(name_);
    session_.delete_exchange(name_);
  }

  std::unique_ptr<Publisher> open_publisher() override {
    AmqpOptions options;
    options.url = "amqp://127.0.0.1:" + std::to_string(testing::shared_rabbitmq().ports().amqp);
    options.exchange = name_;
    return make_amqp_publisher(options);
  }
  std::vector<std::string> received_ids() override {
    for (const auto& message : session_.take_all(name_))
      received_.push_back(message.message_id);
    return received_;
  }

 private:
  const std::string name_ = fresh_name();
  testing::RabbitmqSession session_;
  std::vector<std::string> received_;
};

bool has_rabbitmq() {
  testing::need_rabbitmq();
  return !::testing::Test::IsSkipped() && !::testing::Test::HasFailure();
}

}  // namespace

DestinationKind destination_kind() {
  return {"rabbitmq", [] { return std::make_unique<RabbitmqDestination>(); }, has_rabbitmq};
}

}  // namespace postrider::scenarios
