// Declares Apache Kafka to the program.

#include <postrider/consumer/kafka.hpp>
#include <postrider/publisher/kafka.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_kafka_keys(KeyBinder& keys, KafkaOptions& kafka) {
  auto& cluster = kafka.cluster;
  keys.table("kafka");
  keys.text("topic", kafka.topic, 1024,
            "A template for the topic. The default is outbox.events, or "
            "outbox.event.{aggregate_type} with the Debezium format.");
  keys.integer(
      "pin_partitions", kafka.pin_partitions, 0, KafkaOptions::most_partitions,
      "The number of partitions over which keys are spread. 0 means all partitions of the topic.");
  keys.boolean("fail_unknown_topic", kafka.fail_unknown_topic,
               "Whether a message for a missing topic becomes a dead letter without retries.");
  keys.boolean("tombstones", kafka.tombstones,
               "Whether a null or empty payload becomes a record with a null value.");
  keys.text("username", cluster.username, 1024, "The SASL user, or the client id with OAUTHBEARER.",
            Secrecy::expands);
  keys.text("password", cluster.password, 4096,
            "The SASL password, or the client secret with OAUTHBEARER.", Secrecy::secret);
  keys.text("sasl_mechanism", cluster.sasl_mechanism, 64,
            "The SASL mechanism: SCRAM-SHA-512, SCRAM-SHA-256, PLAIN, OAUTHBEARER or AWS_MSK_IAM.");
  keys.text("oauth_token_url", cluster.oauth_token_url, 4096,
            "The OIDC token endpoint for OAUTHBEARER.", Secrecy::expands);
  keys.text("oauth_scope", cluster.oauth_scope, 1024, "The scope to request with OAUTHBEARER.");
  keys.text("aws_region", cluster.aws_region, 32,
            "The region for AWS_MSK_IAM. The default is that in the brokers' names.",
            Secrecy::expands);
  keys.text("aws_profile", cluster.aws_profile, 255,
            "A profile in the shared AWS configuration files, for AWS_MSK_IAM.");
  keys.boolean("aws_instance_role", cluster.aws_instance_role,
               "Whether AWS_MSK_IAM uses the role of the EC2 instance if there are no other "
               "credentials.");
  keys.ca_file(cluster.ca_file);
  keys.client_certificate(cluster.certificate_file, cluster.key_file);
  keys.list("properties", cluster.properties, 100,
            "Additional librdkafka properties, such as \"compression.type: zstd\".",
            Secrecy::secret);
  keys.duration("connect_timeout", cluster.connect_timeout, 100ms, 10min,
                "The timeout for the connection, the TLS handshake and the login together.");
  keys.format(kafka.format);
}

#if POSTRIDER_BUILT_KAFKA
Result<Destination> kafka_destination(const std::string& url, const DestinationOptions& given) {
  auto kafka = read_keys(bind_kafka_keys, given.values);
  kafka.cluster.url = url;
  kafka.window = given.window;
  if (given.job_queue) {
    kafka.topic = *given.job_queue;
    kafka.format = {};
  }
  return validated_destination(url, kafka, make_kafka_publisher);
}

Result<ConsumerSource> kafka_consumer(const std::string& url, const ConsumerOptions& given) {
  KafkaConsumerOptions kafka{given.kafka, given.queue, given.group};
  set_connection(kafka.cluster, url, given);
  if (given.takeover_after > 0ms) kafka.session_timeout = given.takeover_after;
  return validated_consumer(url, given.queue, kafka, make_kafka_consumer);
}
#endif

}  // namespace

Declaration declare_kafka() {
  Declaration kafka;
  kafka.build_option = "POSTRIDER_WITH_KAFKA";
  kafka.keys = describe_keys(bind_kafka_keys);
  // Each partition's batch is a fraction of the window, and the broker's cost is mostly per batch.
  kafka.route_defaults.window = 4000;
  kafka.destination.schemes = {{"kafka", "kafka://…"}, {"kafkas", "kafkas://…"}};
  kafka.consumer.schemes = kafka.destination.schemes;
#if POSTRIDER_BUILT_KAFKA
  kafka.destination.make = kafka_destination;
  kafka.consumer.make = kafka_consumer;
#endif
  return kafka;
}

}  // namespace postrider::registry
