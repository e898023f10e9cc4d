#include <stdexcept>

#include <postrider/publisher/kafka.hpp>

#include "bench/publishers/race.hpp"
#include "connectors/kafka/broker.hpp"

namespace postrider::bench {
namespace {

constexpr int partitions = 3;

void produce(rd_kafka_t* producer, rd_kafka_topic_t* topic, std::size_t number) {
  const auto fields = bare_headers(number);
  auto* const headers = rd_kafka_headers_new(fields.size());
  for (const auto& [name, value] : fields)
    rd_kafka_header_add(headers, name, -1, value.data(), std::ssize(value));
  const auto key = "account/" + std::to_string(number);
  // clang-format off
  const auto error = rd_kafka_producev(producer,
      RD_KAFKA_VTYPE_RKT, topic,
      RD_KAFKA_VTYPE_KEY, key.data(), key.size(),
      RD_KAFKA_VTYPE_VALUE, payload.data(), payload.size(),
      RD_KAFKA_VTYPE_HEADERS, headers,
      RD_KAFKA_VTYPE_END);
  // clang-format on
  testing::throw_on_error(error, "produce");
}

/// Returns how many records the next delivery report confirms.
std::size_t await_report(rd_kafka_queue_t* reports) {
  const std::shared_ptr<rd_kafka_event_t> event(
      rd_kafka_queue_poll(reports, testing::kafka_patience_ms), rd_kafka_event_destroy);
  if (!event) throw std::runtime_error("Kafka does not answer");
  testing::throw_on_error(rd_kafka_event_error(event.get()), "delivery");
  return rd_kafka_event_message_count(event.get());
}

void send_to_kafka(const std::string& servers, const std::string& name, std::size_t messages) {
  const auto producer = testing::open_kafka_client(
      RD_KAFKA_PRODUCER, {{"bootstrap.servers", servers},
                          {"enable.idempotence", "true"},
                          {"enabled_events", std::to_string(RD_KAFKA_EVENT_DR)},
                          {"linger.ms", "1"},
                          {"socket.nagle.disable", "true"}});
  const std::shared_ptr<rd_kafka_queue_t> reports(rd_kafka_queue_get_main(producer.get()),
                                                  rd_kafka_queue_destroy);
  const std::shared_ptr<rd_kafka_topic_t> topic(
      rd_kafka_topic_new(producer.get(), name.c_str(), nullptr), rd_kafka_topic_destroy);
  for (std::size_t sent = 0, answered = 0; answered < messages;) {
    while (sent < messages && sent - answered < window)
      produce(producer.get(), topic.get(), ++sent);
    answered += await_report(reports.get());
  }
}

}  // namespace

void race_kafka(const Race& race) {
  if (const auto why = testing::why_no_kafka(); !why.empty()) throw std::runtime_error(why);
  testing::KafkaBroker broker;
  for (const auto* const topic : {"bare", "product"})
    broker.create_topic(topic, partitions);
  KafkaOptions options;
  options.cluster.url = "kafka://" + broker.servers();
  options.cluster.connect_timeout = milliseconds(testing::kafka_patience_ms);
  options.topic = "product";
  race({.bare = [&](std::size_t messages) { send_to_kafka(broker.servers(), "bare", messages); },
        .publisher = [&] { return make_kafka_publisher(options); }});
}

}  // namespace postrider::bench
