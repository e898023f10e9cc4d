// Declares NATS JetStream to the program.

#include <postrider/consumer/nats.hpp>
#include <postrider/publisher/nats.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_nats_keys(KeyBinder& keys, NatsOptions& nats) {
  keys.table("nats");
  keys.text("subject", nats.subject, 1024,
            "A template for the subject. The default is {type}, or outbox.event.{aggregate_type} "
            "with the Debezium format.");
  keys.text("stream", nats.stream, 255,
            "The stream that must store the messages. By default any stream may store them.");
  keys.boolean("deduplicate", nats.deduplicate,
               "Whether the Nats-Msg-Id header is sent, so that the stream drops duplicates.");
  keys.boolean("allow_loss", nats.allow_loss,
               "Whether events are also sent to a stream with memory storage, although a restart "
               "can lose them. Otherwise they wait.");
  keys.secret_file("credentials_file", nats.credentials_file,
                   "A NATS credentials file, which holds a user's JWT and seed.");
  keys.file("ca_file", nats.ca_file,
            "A file of CA certificates for TLS. They are trusted in addition to the system's.");
  keys.client_certificate(nats.certificate_file, nats.key_file);
  keys.duration("connect_timeout", nats.connect_timeout, 100ms, 10min,
                "The timeout for connecting to one server, and for a write that blocks.");
  keys.format(nats.format);
}

#if POSTRIDER_BUILT_NATS
Result<Destination> nats_destination(const std::string& url, const DestinationOptions& given) {
  auto nats = read_keys(bind_nats_keys, given.values);
  nats.url = url;
  nats.window = given.window;
  if (given.job_queue) {
    nats.subject = *given.job_queue;
    nats.format = {};
    nats.deduplicate = false;  // The next dispatch of a job is not a duplicate.
    nats.allow_loss = true;    // The job stays in the database, so a lost task is sent again.
  }
  return validated_destination(url, nats, make_nats_publisher);
}

Result<ConsumerSource> nats_consumer(const std::string& url, const ConsumerOptions& given) {
  NatsConsumerOptions nats;
  set_connection(nats, url, given);
  nats.credentials_file = given.nats_credentials_file;
  nats.stream = given.queue;
  nats.consumer = given.group;
  nats.ordered = given.ordered;
  return validated_consumer(url, given.queue, nats, make_nats_consumer);
}

Result<Source> nats_source(const std::string& url, const SourceOptions& given) {
  NatsConsumerOptions nats;
  nats.consumer = "workers";
  return stream_source(url, given, nats, make_nats_consumer);
}
#endif

}  // namespace

Declaration declare_nats() {
  Declaration nats;
  nats.build_option = "POSTRIDER_WITH_NATS";
  nats.keys = describe_keys(bind_nats_keys);
  nats.destination.schemes = {{"nats", "nats://…"}, {"nats+tls", "nats+tls://…"}};
  nats.consumer.schemes = nats.task_source.schemes = nats.destination.schemes;
#if POSTRIDER_BUILT_NATS
  nats.destination.make = nats_destination;
  nats.consumer.make = nats_consumer;
  nats.task_source.make = nats_source;
#endif
  return nats;
}

}  // namespace postrider::registry
