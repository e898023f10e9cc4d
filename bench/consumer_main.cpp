// The C++ contestants of receive.py: bench-consumer app|shared|by_hand STORE_URL REDIS_URL

#include <hiredis/hiredis.h>

#include <memory>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include <postrider/app.hpp>

#include "base/digest.hpp"
#include "bench/bare_libpq.hpp"

namespace postrider::bench {
namespace {

constexpr int consumer_threads = 8;

using RedisReply = std::unique_ptr<redisReply, decltype(&freeReplyObject)>;

void write_effect(PGconn* connection, const std::string& id) {
  const auto* const value = id.c_str();
  expect(PQexecParams(connection, "INSERT INTO effects (message_id) VALUES ($1)", 1, nullptr,
                      &value, nullptr, nullptr, 0),
         PGRES_COMMAND_OK);
}

RedisReply ask_redis(redisContext& redis, const std::vector<std::string>& words) {
  std::vector<const char*> texts;
  texts.reserve(words.size());
  for (const auto& word : words)
    texts.push_back(word.c_str());
  auto* const reply =
      redisCommandArgv(&redis, static_cast<int>(texts.size()), texts.data(), nullptr);
  if (reply == nullptr) throw std::runtime_error("Redis has closed the connection.");
  return {static_cast<redisReply*>(reply), &freeReplyObject};
}

std::string field_of_entry(const redisReply& entry, std::string_view name) {
  const auto& fields = *entry.element[1];
  for (std::size_t at = 0; at < fields.elements; at += 2) {
    if (name == fields.element[at]->str) return fields.element[at + 1]->str;
  }
  return {};
}

/// Commits a receipt with each effect, and acknowledges in batches. It keeps no order.
void consume_by_hand(const std::string& store, int port, int number) {
  const auto connection = open_session(store);
  prepare(connection, "receipt",
          "INSERT INTO inbox_receipts (consumer, source, message_id, content_hash) "
          "VALUES ('bench', 'default', $1, $2) ON CONFLICT DO NOTHING");
  const std::unique_ptr<redisContext, decltype(&redisFree)> redis(redisConnect("127.0.0.1", port),
                                                                  &redisFree);
  while (true) {
    const auto read = ask_redis(*redis, {"XREADGROUP", "GROUP", "bench", std::to_string(number),
                                         "COUNT", "32", "BLOCK", "100", "STREAMS", "orders", ">"});
    if (read->elements == 0) continue;
    std::vector<std::string> acknowledgement{"XACK", "orders", "bench"};
    const auto& entries = *read->element[0]->element[1];
    for (const auto* const entry : std::span(entries.element, entries.elements)) {
      const auto id = field_of_entry(*entry, "postrider-id");
      const auto hash = sha256({field_of_entry(*entry, "payload")});
      expect(PQexec(connection.get(), "BEGIN"), PGRES_COMMAND_OK);
      const auto receipt = execute(connection, "receipt",
                                   {id, std::string(hash.begin(), hash.end())}, PGRES_COMMAND_OK);
      if (*PQcmdTuples(receipt.get()) == '1') write_effect(connection.get(), id);
      expect(PQexec(connection.get(), "COMMIT"), PGRES_COMMAND_OK);
      acknowledgement.emplace_back(entry->element[0]->str);
    }
    ask_redis(*redis, acknowledgement);
  }
}

void consume_with_app(const std::string& store, const std::string& broker, bool shares) {
  AppOptions options{.store = store, .relay = false};
  options.settings = {
      {"receive.from", broker}, {"receive.from_queue", "orders"}, {"log.level", "error"}};
  if (shares) {
    options.settings["receive.share_transactions"] = "order.paid";
    options.settings["receive.concurrency"] = "32";
  }
  App app(options, "bench");
  app.message("order.paid", [](PGconn* connection, const Event& event) {
    write_effect(connection, event.id.value().to_string());
  });
  app.run();
}

}  // namespace
}  // namespace postrider::bench

int main(int argc, char** argv) {
  namespace bench = postrider::bench;
  const std::vector<std::string> words(argv, argv + argc);
  const auto& broker = words.at(3);
  if (words[1] != "by_hand") {
    bench::consume_with_app(words[2], broker, words[1] == "shared");
    return 0;
  }
  const int port = std::stoi(broker.substr(broker.rfind(':') + 1));
  std::vector<std::jthread> threads(bench::consumer_threads);
  for (int number = 0; auto& thread : threads)
    thread = std::jthread(bench::consume_by_hand, words[2], port, number++);
  return 0;
}
