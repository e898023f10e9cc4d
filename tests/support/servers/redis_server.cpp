#include "support/servers/redis_server.hpp"

#include <memory>
#include <span>
#include <stdexcept>

#include <hiredis/hiredis.h>

namespace postrider::testing {
namespace {

std::shared_ptr<redisReply> ask(int port, const std::vector<std::string>& command) {
  const std::shared_ptr<redisContext> context(redisConnect("127.0.0.1", port), redisFree);
  std::vector<const char*> starts;
  std::vector<std::size_t> sizes;
  for (const auto& word : command) {
    starts.push_back(word.data());
    sizes.push_back(word.size());
  }
  auto* const answer = redisCommandArgv(context.get(), static_cast<int>(command.size()),
                                        starts.data(), sizes.data());
  if (answer == nullptr) throw std::runtime_error(context->errstr);
  std::shared_ptr<redisReply> reply(static_cast<redisReply*>(answer), freeReplyObject);
  if (reply->type == REDIS_REPLY_ERROR) throw std::runtime_error(reply->str);
  return reply;
}

void flatten(const redisReply& reply, std::vector<std::string>& words) {
  if (reply.type == REDIS_REPLY_INTEGER) words.push_back(std::to_string(reply.integer));
  if (reply.str != nullptr) words.emplace_back(reply.str, reply.len);
  for (const auto* element : std::span(reply.element, reply.elements))
    flatten(*element, words);
}

}  // namespace

RedisServer::RedisServer(const std::string& settings) {
  const auto file = folder().write(
      "redis.conf",
      "bind 127.0.0.1\nappendonly yes\nsave \"\"\nrepl-diskless-sync-delay 0\n" + settings);
  start({find_server(program), file, "--port", std::to_string(port()), "--dir", folder().path()},
        "Ready to accept connections");
}

RedisServer::RedisServer(const Sentinel& sentinel) {
  const auto file = folder().write("sentinel.conf", "bind 127.0.0.1\n" + sentinel.settings);
  start({find_server(program), file, "--sentinel", "--port", std::to_string(port()), "--dir",
         folder().path()},
        "+monitor");
}

std::vector<std::string> RedisServer::call(const std::vector<std::string>& command) const {
  std::vector<std::string> words;
  flatten(*ask(port(), command), words);
  return words;
}

std::vector<RedisServer::Fields> RedisServer::entries(const std::string& stream) const {
  const auto reply = ask(port(), {"XRANGE", stream, "-", "+"});
  std::vector<Fields> all;
  for (const auto* entry : std::span(reply->element, reply->elements)) {
    std::vector<std::string> words;
    flatten(*entry->element[1], words);
    auto& fields = all.emplace_back();
    for (std::size_t i = 0; i < words.size(); i += 2)
      fields[words[i]] = words[i + 1];
  }
  return all;
}

}  // namespace postrider::testing
