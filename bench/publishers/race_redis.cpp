#include <memory>
#include <vector>

#include <hiredis/hiredis.h>

#include <postrider/publisher/redis.hpp>

#include "bench/publishers/race.hpp"
#include "support/servers/redis_server.hpp"

namespace postrider::bench {
namespace {

void append(redisContext* context, std::size_t number) {
  const auto headers = bare_headers(number);
  std::vector<const char*> words{"XADD", "events", "*", "payload", payload.c_str()};
  for (const auto& [name, value] : headers) {
    words.push_back(name);
    words.push_back(value.c_str());
  }
  redisAppendCommandArgv(context, static_cast<int>(words.size()), words.data(), nullptr);
}

void await_reply(redisContext* context) {
  void* reply = nullptr;
  if (redisGetReply(context, &reply) != REDIS_OK) throw std::runtime_error(context->errstr);
  const bool added = static_cast<redisReply*>(reply)->type == REDIS_REPLY_STRING;
  freeReplyObject(reply);
  if (!added) throw std::runtime_error("Redis refuses XADD");
}

void send_to_redis(int port, std::size_t messages) {
  const std::shared_ptr<redisContext> context(redisConnect("127.0.0.1", port), redisFree);
  for (std::size_t sent = 0, answered = 0; answered < messages; ++answered) {
    while (sent < messages && sent - answered < window)
      append(context.get(), ++sent);
    await_reply(context.get());
  }
}

}  // namespace

void race_redis(const Race& race) {
  // A rewrite of the log would fall into one side only.
  const testing::RedisServer server("auto-aof-rewrite-percentage 0");
  RedisOptions options;
  options.url = server.url();
  options.create_stream = true;
  race({.bare = [&](std::size_t messages) { send_to_redis(server.port(), messages); },
        .publisher = [&] { return make_redis_publisher(options); },
        .clear =
            [&](std::size_t) {
              server.call({"DEL", "events"});
            }});
}

}  // namespace postrider::bench
