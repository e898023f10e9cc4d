// kafka-receiver URL TOPIC
#include <postrider/consumer/kafka.hpp>

#include "features/inbox/receiver_program.hpp"

int main(int argc, char** argv) {
  if (argc != 3) return 64;
  postrider::KafkaConsumerOptions options;
  options.cluster.url = argv[1];
  options.topic = options.group = argv[2];
  options.session_timeout = std::chrono::seconds(2);  // Tests wait this long after each kill.
  return postrider::testing::run_receiver_program(postrider::make_kafka_consumer(options));
}
