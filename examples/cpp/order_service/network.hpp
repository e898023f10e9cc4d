#pragma once
/// \file
/// How the services reach each other: by a queue each, or without a broker by signed webhooks.

#include <map>
#include <memory>
#include <string>

#include <postrider/consumer.hpp>
#include <postrider/publisher.hpp>

namespace examples {

struct Network {
  std::string broker;                ///< URL of RabbitMQ; empty: webhooks
  std::string secret;                ///< of the webhooks
  std::map<std::string, int> ports;  ///< by service

  /// Settings that cannot be used are thrown as a `UsageError`.
  [[nodiscard]] std::unique_ptr<postrider::Publisher> publisher_to(
      const std::string& service) const;
  /// Requires: a broker.
  [[nodiscard]] std::unique_ptr<postrider::Consumer> consumer_of(const std::string& service) const;
};

}  // namespace examples
