// amqp-receiver URL QUEUE
#include <postrider/consumer/amqp.hpp>

#include "features/inbox/receiver_program.hpp"

int main(int argc, char** argv) {
  if (argc != 3) return 64;
  postrider::AmqpSourceOptions options;
  options.url = argv[1];
  options.queue = argv[2];
  return postrider::testing::run_receiver_program(postrider::make_amqp_consumer(options));
}
