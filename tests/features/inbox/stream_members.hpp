#pragma once
/// \file
/// The members of a group, the same in tests and in the processes that they start.

#include <memory>
#include <string>

#include <postrider/consumer/nats.hpp>
#include <postrider/consumer/redis.hpp>

namespace postrider::testing {

inline std::unique_ptr<Consumer> nats_member(const std::string& url,
                                             milliseconds progress_interval = milliseconds(100)) {
  NatsConsumerOptions options;
  options.url = url;
  options.connect_timeout = std::chrono::minutes(1);
  options.stream = "order";
  options.consumer = "readers";
  options.progress_interval = progress_interval;
  return make_nats_consumer(options);
}

inline std::unique_ptr<Consumer> redis_member(const std::string& url,
                                              milliseconds claim_after = milliseconds(1000),
                                              bool ordered = true) {
  RedisConsumerOptions options;
  options.url = url;
  options.connect_timeout = std::chrono::minutes(1);
  options.group = "readers";
  options.claim_after = claim_after;
  options.ordered = ordered;
  return make_redis_consumer(options);
}

}  // namespace postrider::testing
