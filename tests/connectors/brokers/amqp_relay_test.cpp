// RabbitMQ fails behind a running relay.

#include <map>

#include "connectors/brokers/relay_faults.hpp"
#include "support/servers/need_rabbitmq.hpp"
#include "support/servers/rabbitmq_session.hpp"

namespace postrider::testing {
namespace {

/// One for all tests, as rabbitmqctl is slow.
struct RelayUser {
  RelayUser() {
    server.control({"add_user", "relay", RelayedBroker::password});
    server.control({"set_permissions", "relay", "", ".*", ""});
  }
  ~RelayUser() { server.control({"delete_user", "relay"}); }

  Rabbitmq& server = shared_rabbitmq();
};

class RelayedRabbitmq final : public RelayedBroker {
 public:
  ~RelayedRabbitmq() override {
    for (const auto& [queue, messages] : taken_)
      session().delete_queue(queue);
  }

  std::string route() override {
    return std::string("to = 'amqp://relay:") + password + "@" + address() +
           "'\n[routes.amqp]\nunroutable = 'retry'";
  }
  ChaosProxy& proxy() override { return proxy_; }
  void create(const std::string& queue) override {
    session().declare_queue(queue);
    taken_.try_emplace(queue);
  }
  std::vector<Stored> stored(const std::string& queue) override {
    auto& all = taken_.at(queue);
    for (auto& message : session().take_all(queue)) {
      message.headers["postrider-id"] = message.message_id;
      all.push_back({message.headers, message.body});
    }
    return all;
  }
  void restart() override { server_.restart(); }
  void set_password(const std::string& text) override {
    server_.control({"change_password", "relay", text});
  }

 private:
  [[nodiscard]] RabbitmqSession session() const { return RabbitmqSession(server_.ports().amqp); }

  Rabbitmq& server_ = shared_rabbitmq();
  ChaosProxy proxy_{server_.ports().amqp};
  std::map<std::string, std::vector<Stored>> taken_;
};

std::unique_ptr<RelayedBroker> make_relayed_rabbitmq() {
  need_rabbitmq();
  if (!why_no_rabbitmq().empty()) return nullptr;
  static const RelayUser user;
  return std::make_unique<RelayedRabbitmq>();
}

const RelayedBrokerCase relayed_rabbitmq{.name = "rabbitmq",
                                         .make = make_relayed_rabbitmq,
                                         .missing_code = "unroutable",
                                         .too_many_bytes = 17U << 20U,
                                         .too_large_code = "precondition_failed"};

INSTANTIATE_TEST_SUITE_P(Amqp, RelayFaults, ::testing::Values(relayed_rabbitmq),
                         ::testing::PrintToStringParamName());

}  // namespace
}  // namespace postrider::testing
