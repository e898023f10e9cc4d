#include <stdexcept>

#include <postrider/publisher/amqp.hpp>

#include "bench/bare.hpp"
#include "bench/publishers/race.hpp"
#include "support/servers/rabbitmq_server.hpp"
#include "support/servers/rabbitmq_session.hpp"

namespace postrider::bench {

void race_rabbitmq(const Race& race) {
  if (const auto why = testing::why_no_rabbitmq(); !why.empty()) throw std::runtime_error(why);
  const testing::TemporaryFolder folder("bench-rabbitmq");
  const auto broker = testing::start_rabbitmq(folder.path());
  const int port = broker->ports().amqp;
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
        .divisor = 6});
}

}  // namespace postrider::bench
