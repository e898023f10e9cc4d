#include <postrider/publisher/amqp.hpp>

#include "bench/bare.hpp"
#include "bench/publishers/race.hpp"
#include "servers/rabbitmq_session.hpp"

namespace postrider::bench {

Rates race_rabbitmq(const Arguments& arguments) {
  const auto port = static_cast<int>(arguments.number("rabbitmq-port", 0));
  AmqpOptions options;
  options.url = "amqp://127.0.0.1:" + std::to_string(port);
  options.routing_key = "race";
  const auto into_fresh_queue = [port](const Side& side) {
    return [port, side](std::size_t messages) {
      testing::RabbitmqSession(port).declare_queue("race", {{"x-queue-type", "quorum"}});
      const auto seconds = side(messages);
      testing::RabbitmqSession(port).delete_queue("race");
      return seconds;
    };
  };
  const auto bare = [&](std::size_t messages) {
    return seconds_of(
        [&] { (void)publish(port, "race", static_cast<std::int64_t>(messages), window); });
  };
  const auto product = [&](std::size_t messages) {
    return seconds_of(messages, *make_amqp_publisher(options));
  };
  return alternate(arguments, into_fresh_queue(bare), into_fresh_queue(product));
}

}  // namespace postrider::bench
