#include <postrider/publisher/amqp.hpp>

#include "bench/bare.hpp"
#include "bench/publishers/race.hpp"
#include "servers/rabbitmq_session.hpp"

namespace postrider::bench {

Rates race_rabbitmq(std::size_t messages, const Arguments& arguments) {
  const auto port = static_cast<int>(arguments.number("rabbitmq-port", 0));
  AmqpOptions options;
  options.url = "amqp://127.0.0.1:" + std::to_string(port);
  options.routing_key = "race";
  const auto into_fresh_queue = [&](auto&& sender) {
    testing::RabbitmqSession(port).declare_queue("race", {{"x-queue-type", "quorum"}});
    const auto rate = rate_of(messages, sender);
    testing::RabbitmqSession(port).delete_queue("race");
    return rate;
  };
  const auto bare = [&] {
    (void)publish(port, "race", static_cast<std::int64_t>(messages), window);
  };
  return {into_fresh_queue(bare), into_fresh_queue(*make_amqp_publisher(options))};
}

}  // namespace postrider::bench
