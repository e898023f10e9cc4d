// bench-drain --conninfo C --events N [--source S] [--mark M] [--amqp-port P --queue Q]
//
// Carries N events from a PostgreSQL to a destination, the memory publisher where no port is given,
// as `postrider relay --loop` does, and ends when all are settled and some looks have found
// nothing. Prints {"seconds", "tail_seconds", "idle_look_ms", "cpu_seconds", "resident_kib"}: until
// the last settle was committed, for the last tenth, of one look that finds nothing (median), of
// this process, and the most memory that was ever resident.
#include <sys/resource.h>

#include <ctime>
#include <exception>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include <postrider/publisher/amqp.hpp>
#include <postrider/route.hpp>
#include <postrider/store/postgres_scaling.hpp>
#include <postrider/testing/memory_publisher.hpp>

#include "base/allocator.hpp"
#include "bench/arguments.hpp"
#include "bench/timed_drain.hpp"

namespace postrider::bench {
namespace {

std::unique_ptr<Publisher> publisher_of(const Arguments& arguments,
                                        const std::shared_ptr<testing::Journal>& journal) {
  if (!arguments.has("amqp-port")) return testing::make_memory_publisher(journal, Route().window);
  AmqpOptions amqp;
  amqp.url = "amqp://guest:guest@127.0.0.1:" + arguments.text("amqp-port") + "/";
  amqp.routing_key = arguments.text("queue");
  return make_amqp_publisher(amqp);
}

std::int64_t resident_kib() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  return usage.ru_maxrss;
}

nlohmann::json run(const Arguments& arguments) {
  const auto events = static_cast<std::size_t>(arguments.number("events", 0));
  auto source =
      make_postgres_relay_store({arguments.text("conninfo"), {}, 64},
                                {parse_event_source(arguments.text("source", "poll")).value(),
                                 parse_mark(arguments.text("mark", "row")).value()});
  const auto journal = std::make_shared<testing::Journal>();
  // What arrived in memory is dropped, as it is the relay's memory that is measured.
  const auto times = timed_drain(std::move(source), publisher_of(arguments, journal), events,
                                 [&journal] { journal->clear(); });
  return {{"seconds", times.seconds},
          {"tail_seconds", times.tail_seconds},
          {"idle_look_ms", times.idle_look_ms},
          {"cpu_seconds", static_cast<double>(std::clock()) / CLOCKS_PER_SEC},
          {"resident_kib", resident_kib()}};
}

}  // namespace
}  // namespace postrider::bench

int main(int count, char** words) {
  postrider::keep_freed_memory();
  try {
    std::cout << postrider::bench::run(postrider::bench::Arguments(count, words)) << "\n";
    return 0;
  } catch (const std::exception& failure) {
    std::cout << failure.what() << "\n";
    return 1;
  }
}
