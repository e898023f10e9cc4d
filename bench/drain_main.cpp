// bench-drain --conninfo C --events N [--mark M | --poller]
// bench-drain --sqlite FILE --events N [--poller]
//
// Drains N events with a relay that publishes to memory, or with a bare poller. A PostgreSQL
// database must already have the events; a SQLite file is created and filled first. Prints
// {"seconds"}, and for a relay also "idle_poll_ms", the median time of a poll that finds nothing.
#include <exception>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include <postrider/route.hpp>
#include <postrider/store/sqlite.hpp>
#include <postrider/testing/memory_publisher.hpp>

#include "base/allocator.hpp"
#include "bench/arguments.hpp"
#include "bench/bare.hpp"
#include "bench/timed_drain.hpp"
#include "store/sql/postgres_scaling.hpp"

namespace postrider::bench {
namespace {

nlohmann::json drain_to_memory(RelayStore source, std::int64_t events) {
  const auto journal = std::make_shared<testing::Journal>();
  const auto times =
      timed_drain(std::move(source), testing::make_memory_publisher(journal, Route().window),
                  static_cast<std::size_t>(events), [&journal] { journal->clear(); });
  return {{"seconds", times.seconds}, {"idle_poll_ms", times.idle_look_ms}};
}

nlohmann::json run(const Arguments& arguments) {
  const auto events = arguments.number("events", 0);
  if (arguments.has("sqlite")) {
    const SqliteOptions sqlite{arguments.text("sqlite"), {}, true};
    create_tables(*make_sqlite_migrator(sqlite));
    write_backlog(*make_sqlite_store(sqlite), static_cast<std::size_t>(events));
    if (arguments.has("poller")) return {{"seconds", poll_sqlite(sqlite.path, events)}};
    return drain_to_memory(RelayStore{make_sqlite_store(sqlite)}, events);
  }
  const auto conninfo = arguments.text("conninfo");
  if (arguments.has("poller")) return {{"seconds", poll_postgres(conninfo, events)}};
  const auto mark = parse_mark(arguments.text("mark", "row")).value();
  return drain_to_memory(make_postgres_relay_store({conninfo, {}, 64}, {.mark = mark}), events);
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
