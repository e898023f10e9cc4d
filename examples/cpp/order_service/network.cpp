#include "order_service/network.hpp"

#include <postrider/consumer/amqp.hpp>
#include <postrider/publisher/amqp.hpp>
#include <postrider/publisher/http.hpp>

#include "common/options.hpp"

namespace examples {
namespace {

template <class Settings>
const Settings& checked(const Settings& settings) {
  if (const auto faults = validate(settings); !faults.empty()) throw UsageError(faults.front());
  return settings;
}

std::string queue_of(const std::string& service) {
  return "order-saga." + service;
}

}  // namespace

std::unique_ptr<postrider::Publisher> Network::publisher_to(const std::string& service) const {
  if (broker.empty()) {
    postrider::HttpOptions webhook;
    webhook.url = "http://127.0.0.1:" + std::to_string(ports.at(service)) + "/messages";
    webhook.plain_http = true;
    webhook.allow = {"127.0.0.1"};
    webhook.secrets = {secret};
    return postrider::make_http_publisher(checked(webhook));
  }
  postrider::AmqpOptions queue;
  queue.url = broker;
  queue.routing_key = queue_of(service);
  return postrider::make_amqp_publisher(checked(queue));
}

std::unique_ptr<postrider::Consumer> Network::consumer_of(const std::string& service) const {
  postrider::AmqpSourceOptions queue;
  queue.url = broker;
  queue.queue = queue_of(service);
  return postrider::make_amqp_consumer(checked(queue));
}

}  // namespace examples
