#include "config/key_builders.hpp"

namespace postrider::config::builders {

std::vector<Key> receive_keys() {
  const auto receive = [](std::string name, std::string purpose) {
    return Head{"receive", std::move(name), std::move(purpose)};
  };
  return {
      key(receive("consumer", "The name under which receipts and dead letters are stored."),
          K::text, 1, 255, MEMBER(settings->receive.given_consumer)),
      key(receive("renamed_from",
                  "The first name of a renamed consumer or app. Its receipts, stored messages and "
                  "default group stay under that name, so never remove this key."),
          K::text, 1, 255, MEMBER(settings->receive.renamed_from)),
      key(receive("source", "The name of the sender. Message ids must be unique within it."),
          K::text, 1, 255, MEMBER(settings->receive.source)),
      expanding(key(receive("from", "The URL of the broker."), K::text, 1, 4096,
                    MEMBER(settings->receive.from))),
      key(receive("from_queue", "The queue, Kafka topic, or NATS or Redis stream to receive from."),
          K::text, 1, 255, MEMBER(settings->receive.queue)),
      key(receive("group",
                  "The Kafka or Redis group, or NATS consumer. The default is `consumer`."),
          K::text, 1, 255, MEMBER(settings->receive.group)),
      key(receive(
              "takeover_after",
              "How long it takes until another receiver takes over the messages of a crashed one. "
              "It applies to Kafka, Redis and SQS. 0s means 15s for Kafka and 30s for the others."),
          K::duration, 0, 5 * minute, MEMBER(settings->receive.takeover_after)),
      key(receive("replaces_unnamed",
                  "Whether a named C++ app is the next version of the database's unnamed app. It "
                  "is needed only if the app asks for it."),
          K::boolean, 0, 0, MEMBER(settings->replaces_unnamed)),
      key(receive("ca_file", "CA certificates for TLS to the broker."), K::text, 1, 4096,
          MEMBER(settings->receive.ca_file)),
      key(receive(
              "certificate_file",
              "The client certificate for the broker, or the server certificate with `listen`."),
          K::text, 1, 4096, MEMBER(settings->receive.certificate_file)),
      key(receive("key_file", "The private key of that certificate."), K::text, 1, 4096,
          MEMBER(settings->receive.key_file)),
      key(receive("nats_credentials_file", "A NATS credentials file."), K::text, 1, 4096,
          MEMBER(settings->receive.nats_credentials_file)),
      expanding(key(receive("kafka_username", "The SASL user, or the client id with OAUTHBEARER."),
                    K::text, 1, 1024, MEMBER(settings->receive.kafka.username))),
      secret(key(receive("kafka_password", "The SASL password, or the client secret."), K::text, 1,
                 4096, MEMBER(settings->receive.kafka.password))),
      key(receive("kafka_sasl_mechanism",
                  "The SASL mechanism: SCRAM-SHA-512, SCRAM-SHA-256, PLAIN or OAUTHBEARER."),
          K::text, 1, 64, MEMBER(settings->receive.kafka.sasl_mechanism)),
      expanding(key(receive("kafka_oauth_token_url", "The OIDC token endpoint for OAUTHBEARER."),
                    K::text, 1, 4096, MEMBER(settings->receive.kafka.oauth_token_url))),
      key(receive("kafka_oauth_scope", "The scope to request with OAUTHBEARER."), K::text, 1, 1024,
          MEMBER(settings->receive.kafka.oauth_scope)),
      secret(key(receive("kafka_properties", "Further librdkafka properties, as \"name: value\"."),
                 K::texts, 1, 100, MEMBER(settings->receive.kafka.properties))),
      key(receive("listen", "An ADDRESS:PORT on which webhooks are received instead of `from`."),
          K::text, 1, 64, MEMBER(settings->receive.listen)),
      secret(
          key(receive("webhook_secrets", "The secrets (whsec_…) that may have signed a webhook."),
              K::texts, 1, 8, MEMBER(settings->receive.webhook_secrets))),
      key(receive("concurrency",
                  "The number of concurrent messages. The "
                  "default is 8, or a lower number that a --stdio handler asks for."),
          K::integer, 1, 64, MEMBER(settings->receive.concurrency)),
      key(receive("timeout", "The timeout of one attempt."), K::duration, 10 * ms, day,
          MEMBER(settings->receive.timeout)),
      key(receive("retry_delays", "The delay before each retry. [] means no retries."),
          K::durations, 0, 100, MEMBER(settings->receive.retry_delays)),
      key(receive("halt_on_failure", "Whether a dead letter blocks its aggregate."), K::boolean, 0,
          0, MEMBER(settings->receive.halt_on_failure)),
      key(receive("ordered",
                  "Whether only one receiver at a time reads a RabbitMQ queue, a NATS consumer or "
                  "a Redis stream, which keeps the order. Otherwise they share its messages."),
          K::boolean, 0, 0, MEMBER(settings->receive.ordered)),
      key(receive("id_from",
                  "Where a message has its id: header:NAME, json:POINTER, property:NAME, key or "
                  "position. The first of them that the message has is used."),
          K::texts, 1, 8, MEMBER(settings->receive.layout.id_from)),
      key(receive("type_from", "Where a message has its type: as in `id_from`, or topic."),
          K::texts, 1, 8, MEMBER(settings->receive.layout.type_from)),
      key(receive("key_from",
                  "Where a message has the key that orders it: as in `id_from`, topic or none."),
          K::texts, 1, 8, MEMBER(settings->receive.layout.key_from)),
      key(receive("inbox_queue",
                  "The name under which retries and dead letters are stored. Only receivers with "
                  "the same name process them. The default is like kafka:orders, or webhook."),
          K::text, 1, 255, MEMBER(settings->receive.inbox_queue)),
      key(receive("share_transactions",
                  "The types of messages that a client's inbox may commit together, or * for all. "
                  "Their handlers must have no effect outside of PostgreSQL."),
          K::texts, 1, 100, MEMBER(settings->receive.share_transactions)),
      key(receive("prefetch", "The maximum number of unacknowledged messages."), K::integer, 1,
          10'000, MEMBER(settings->receive.prefetch)),
      key(receive("prefetch_bytes", "The maximum size of all unacknowledged messages, in bytes."),
          K::integer, 1, 1 << 30, MEMBER(settings->receive.prefetch_bytes)),
  };
}

}  // namespace postrider::config::builders
