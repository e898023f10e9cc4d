#include "bench/publishers/databases.hpp"

#include "bench/rewind.hpp"
#include "bench/timed_drain.hpp"
#include "store/sql/postgres_scaling.hpp"
#include "support/servers/postgres_server.hpp"

namespace postrider::bench {

Feed cursor_feed(const std::string& conninfo, std::size_t events) {
  const PostgresOptions options{conninfo, {}, 64};
  const auto open = [options] {
    return make_postgres_relay_store(options, {.mark = Mark::cursor});
  };
  create_tables(*make_postgres_migrator(options));
  testing::PostgresSession session(conninfo);
  session.run("ALTER TABLE outbox_events SET (fillfactor = 100)");  // docs/operate/scale.md
  write_backlog(*open().store, events);
  session.run("VACUUM ANALYZE outbox_events");
  return [conninfo, open](std::size_t messages, std::unique_ptr<Publisher> publisher) {
    testing::PostgresSession(conninfo).run(rewind_cursor);
    return timed_drain(open(), std::move(publisher), messages).seconds;
  };
}

}  // namespace postrider::bench
