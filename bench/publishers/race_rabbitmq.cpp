#include <postrider/publisher/amqp.hpp>

#include "bench/bare.hpp"
#include "bench/publishers/race.hpp"
#include "servers/rabbitmq_session.hpp"

namespace postrider::bench {

void race_rabbitmq(const Arguments& arguments, const Race& race) {
  const auto port = static_cast<int>(arguments.number("rabbitmq-port", 0));
  AmqpOptions options;
  options.url = "amqp://127.0.0.1:" + std::to_string(port);
  options.routing_key = "race";
  const auto clear = [port](std::size_t /*messages*/) {
    testing::RabbitmqSession session(port);
    session.delete_queue("race");
    session.declare_queue("race", {{"x-queue-type", "quorum"}});
  };
  const auto bare = [port](std::size_t messages) {
    (void)publish(port, "race", static_cast<std::int64_t>(messages), window);
  };
  clear(0);
  race({.bare = bare,
        .publisher = [&] { return make_amqp_publisher(options); },
        .clear = clear,
        .divisor = 4});
}

}  // namespace postrider::bench
