// Declares Redis Streams to the program.

#include <postrider/consumer/redis.hpp>
#include <postrider/publisher/redis.hpp>

#include "registry/declaration.hpp"

namespace postrider::registry {
namespace {

void bind_redis_keys(KeyBinder& keys, RedisOptions& redis) {
  keys.table("redis");
  keys.text("stream", redis.stream, 1024,
            "A template for the stream's key. The default is events, or "
            "outbox.event.{aggregate_type} with the Debezium format.");
  keys.boolean("create_stream", redis.create_stream,
               "Whether a missing stream is created. Otherwise the route waits until it exists.");
  keys.integer("max_length", redis.max_length, 0, 1'000'000'000,
               "The approximate number of entries to which the stream is trimmed, even if they are "
               "unread. 0 means no trimming.");
  keys.integer("replicas", redis.replicas, 0, RedisOptions::most_replicas,
               "The number of replicas that must have an entry before it counts as delivered.");
  keys.duration("replica_timeout", redis.replica_timeout, 100ms, 10min,
                "How long to wait for those replicas.");
  keys.boolean("wait_for_all_replicas", redis.wait_for_all_replicas,
               "With Sentinel or in a cluster, whether an entry counts as delivered only when "
               "every replica that is in sync has it. Without this, a failover can lose events.");
  keys.boolean("allow_loss", redis.allow_loss,
               "Whether events are also sent to a server that does not report an append-only "
               "file, although its crash can lose them. Otherwise they wait.");
  keys.ca_file(redis.ca_file);
  keys.client_certificate(redis.certificate_file, redis.key_file);
  keys.text("sentinel_username", redis.sentinel_username, 1024,
            "The user for Sentinels that have a login of their own.", Secrecy::expands);
  keys.text("sentinel_password", redis.sentinel_password, 4096,
            "The password for Sentinels. By default the URL's login is used.", Secrecy::secret);
  keys.duration("connect_timeout", redis.connect_timeout, 100ms, 10min,
                "The timeout for connecting and logging in to one server.");
  keys.format(redis.format);
}

#if POSTRIDER_BUILT_REDIS
Result<Destination> redis_destination(const std::string& url, const DestinationOptions& given) {
  auto redis = read_keys(bind_redis_keys, given.values);
  redis.url = url;
  redis.window = given.window;
  if (given.job_queue) {
    redis.stream = *given.job_queue;
    redis.format = {};
    redis.allow_loss = true;  // The job stays in the database, so a lost task is sent again.
  }
  return validated_destination(url, redis, make_redis_publisher);
}

Result<ConsumerSource> redis_consumer(const std::string& url, const ConsumerOptions& given) {
  RedisConsumerOptions redis;
  set_connection(redis, url, given);
  redis.stream = given.queue;
  redis.group = given.group;
  redis.ordered = given.ordered;
  if (given.takeover_after > 0ms) redis.claim_after = given.takeover_after;
  return validated_consumer(url, given.queue, redis, make_redis_consumer);
}

Result<Source> redis_source(const std::string& url, const SourceOptions& given) {
  RedisConsumerOptions redis;
  redis.group = "workers";
  return stream_source(url, given, redis, make_redis_consumer);
}
#endif

}  // namespace

Declaration declare_redis() {
  Declaration redis;
  redis.build_option = "POSTRIDER_WITH_REDIS";
  redis.keys = describe_keys(bind_redis_keys);
  redis.destination.schemes = {{"redis", "redis://…"},
                               {"rediss", "rediss://…"},
                               {"redis+sentinel", "redis+sentinel://…"},
                               {"rediss+sentinel", ""}};
  redis.consumer.schemes = redis.task_source.schemes = redis.destination.schemes;
#if POSTRIDER_BUILT_REDIS
  redis.destination.make = redis_destination;
  redis.consumer.make = redis_consumer;
  redis.task_source.make = redis_source;
#endif
  return redis;
}

}  // namespace postrider::registry
