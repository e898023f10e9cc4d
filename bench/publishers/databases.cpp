#include "bench/publishers/databases.hpp"

#include <stdexcept>
#include <vector>

#include <postrider/store/mariadb.hpp>
#include <postrider/store/sqlite.hpp>

#include "bench/timed_drain.hpp"
#include "servers/postgres_server.hpp"

namespace postrider::bench {
namespace {

constexpr std::chrono::minutes setup_patience{1};

void create_tables(Migrator& migrator) {
  const auto migrated = migrator.up(std::nullopt, Deadline::after(setup_patience));
  if (!migrated) throw std::runtime_error(describe(migrated.error()));
}

void write_backlog(Store& store, std::size_t events) {
  constexpr std::size_t per_transaction = 5000;
  std::vector<NewEvent> some;
  for (std::size_t number = 1; number <= events; ++number) {
    auto& event = some.emplace_back();
    event.aggregate = Aggregate{"account", std::to_string(number % aggregates)};
    event.type = "account.changed";
    event.payload = payload;
    if (some.size() < per_transaction && number < events) continue;
    const auto added = store.add(std::exchange(some, {}), Deadline::after(setup_patience));
    if (!added) throw std::runtime_error(describe(added.error()));
  }
}

Feed fresh_events_of(const std::function<RelayStore()>& open) {
  return [open](std::size_t messages, std::unique_ptr<Publisher> publisher) {
    write_backlog(*open().store, messages);
    return timed_drain(open(), std::move(publisher), messages).seconds;
  };
}

}  // namespace

std::function<RelayStore()> Databases::postgres(Mark mark) const {
  PostgresOptions options{conninfo_, {}, 64};
  // The cursor mark has the plain names, which the bare reading knows.
  if (mark != Mark::cursor) options.names.prefix = std::string(to_string(mark)) + "_";
  create_tables(*make_postgres_migrator(options));
  return [options, mark] { return make_postgres_relay_store(options, {.mark = mark}); };
}

Feed Databases::cursor_feed() {
  return [this, open = postgres(Mark::cursor)](std::size_t messages, auto publisher) {
    testing::PostgresSession session(conninfo_);
    if (session.run("SELECT count(*) FROM outbox_events") != std::to_string(messages)) {
      session.run("SET client_min_messages = error; TRUNCATE outbox_events CASCADE");
      session.run("ALTER TABLE outbox_events SET (fillfactor = 100)");  // docs/operate/scale.md
      write_backlog(*open().store, messages);
      session.run("VACUUM ANALYZE outbox_events");
    }
    session.run(
        "TRUNCATE outbox_routed_ranges; UPDATE outbox_partitions "
        "SET position = NULL, in_flight = NULL, server_identity = NULL");
    return timed_drain(open(), std::move(publisher), messages).seconds;
  };
}

std::map<std::string, Feed> Databases::other_feeds() {
  const SqliteOptions sqlite{folder_.file("outbox.db"), {}, true};
  create_tables(*make_sqlite_migrator(sqlite));
  MariadbOptions mariadb;
  mariadb.url = mariadb_.url(mariadb_.create_database());
  create_tables(*make_mariadb_migrator(mariadb));
  return {
      {"row", fresh_events_of(postgres(Mark::row))},
      {"delete", fresh_events_of(postgres(Mark::delete_row))},
      {"sqlite", fresh_events_of([sqlite] { return RelayStore{make_sqlite_store(sqlite)}; })},
      {"mariadb", fresh_events_of([mariadb] { return RelayStore{make_mariadb_store(mariadb)}; })}};
}

}  // namespace postrider::bench
