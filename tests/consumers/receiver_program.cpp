// RECEIVER_DATABASE names an `EffectLog`. At the event whose payload is RECEIVER_VICTIM the process
// kills itself where RECEIVER_DIES says: before_effect, before_commit or before_ack.
#include "consumers/receiver_program.hpp"

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <string>
#include <utility>

#include <sqlite3.h>

#include <postrider/receiver.hpp>

#include "consumers/effect_log.hpp"

namespace postrider::testing {
namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
  return value != nullptr ? value : "";
}

int die() {
  std::cout << "killed" << std::endl;
  return std::raise(SIGKILL);
}

Result<void> handle(sqlite3* database, const ReceivedEvent& event) {
  const auto point = event.payload == variable("RECEIVER_VICTIM") ? variable("RECEIVER_DIES") : "";
  if (point == "before_effect") die();
  auto written = EffectLog::write(database, event);
  if (point == "before_commit") die();
  if (point == "before_ack") {
    // SQLite calls this hook when the commit is durable.
    sqlite3_wal_hook(
        database, [](void*, sqlite3*, const char*, int) { return die(); }, nullptr);
  }
  return written;
}

class Printer final : public Observer {
  void notice(const Notice& notice) override {
    std::cout << to_string(notice.kind) << ' ' << notice.code << ' ' << notice.detail << std::endl;
  }
};

}  // namespace

int run_receiver_program(std::unique_ptr<Consumer> consumer) {
  const EffectLog log(variable("RECEIVER_DATABASE"));
  ReceiverOptions options;
  options.consumer = "test";
  options.source = "suite";
  options.prefetch = 8;
  options.retry_delays = {milliseconds(10)};
  options.poll_interval = milliseconds(50);
  options.broker_timeout = milliseconds(60'000);
  Printer printer;
  Receiver receiver(options, std::move(consumer),
                    sqlite_inbox_store([&] { return log.connect(); }, handle), printer);
  std::cout << "started" << std::endl;
  return receiver.run({}) ? 0 : 1;
}

}  // namespace postrider::testing
