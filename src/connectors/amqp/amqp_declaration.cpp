// Declares RabbitMQ to the program.

#include <postrider/consumer/amqp.hpp>
#include <postrider/publisher/amqp.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_amqp_keys(KeyBinder& keys, AmqpOptions& amqp) {
  keys.table("amqp");
  keys.text("exchange", amqp.exchange, 255,
            "The exchange to publish to. Without it, the default exchange is used.");
  keys.text("routing_key", amqp.routing_key, 1024,
            "The routing key, in which {type}, {aggregate_type}, {aggregate_id} and {header:NAME} "
            "are replaced.");
  keys.choice("unroutable", amqp.unroutable, {Unroutable::fail, Unroutable::retry},
              "What happens to a message that reaches no queue.");
  keys.ca_file(amqp.ca_file);
  keys.client_certificate(amqp.certificate_file, amqp.key_file);
  keys.duration(
      "heartbeat", amqp.heartbeat, 1s, 10min,
      "The AMQP heartbeat interval, which determines how soon a broken connection is detected.");
  keys.duration("connect_timeout", amqp.connect_timeout, 100ms, 10min,
                "The timeout for connecting.");
  keys.format(amqp.format);
}

#if POSTRIDER_BUILT_AMQP
Result<Destination> amqp_destination(const std::string& url, const DestinationOptions& given) {
  auto amqp = read_keys(bind_amqp_keys, given.values);
  amqp.url = url;
  amqp.window = given.window;
  if (given.job_queue) {
    amqp.routing_key = *given.job_queue;
    amqp.format = {};
  }
  return validated_destination(url, amqp, make_amqp_publisher);
}

Result<ConsumerSource> amqp_consumer(const std::string& url, const ConsumerOptions& given) {
  AmqpSourceOptions amqp;
  set_connection(amqp, url, given);
  amqp.queue = given.queue;
  amqp.ordered = given.ordered;
  return validated_consumer(url, given.queue, amqp, make_amqp_consumer);
}

Result<Source> amqp_source(const std::string& url, const SourceOptions& given) {
  auto amqp = given.amqp;
  amqp.url = url;
  if (const auto faults = validate(amqp); !faults.empty()) {
    return invalid_options(redacted(url), faults);
  }
  return Source{redacted(url) + " " + amqp.queue, [amqp] { return make_amqp_task_source(amqp); }};
}
#endif

}  // namespace

Declaration declare_amqp() {
  Declaration amqp;
  amqp.build_option = "POSTRIDER_WITH_RABBITMQ";
  amqp.keys = describe_keys(bind_amqp_keys);
  amqp.destination.schemes = {{"amqp", "amqp://…"}, {"amqps", "amqps://…"}};
  amqp.consumer.schemes = amqp.task_source.schemes = amqp.destination.schemes;
#if POSTRIDER_BUILT_AMQP
  amqp.destination.make = amqp_destination;
  amqp.consumer.make = amqp_consumer;
  amqp.task_source.make = amqp_source;
#endif
  return amqp;
}

}  // namespace postrider::registry
