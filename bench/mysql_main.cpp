// Drains a backlog from MySQL or MariaDB with a relay, and with a bare SKIP LOCKED poller, on the
// same server and table. Prints the pairs of rates as one line of JSON.
#include <mysql.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>

#include <nlohmann/json.hpp>

#include <postrider/route.hpp>
#include <postrider/store/mariadb.hpp>
#include <postrider/testing/memory_publisher.hpp>

#include "base/allocator.hpp"
#include "bench/arguments.hpp"
#include "bench/timed_drain.hpp"
#include "support/servers/mariadb_server.hpp"

namespace postrider::bench {
namespace {

/// Durable commits and the binary log on both servers, with enough memory for the backlog.
std::vector<std::string> production_settings() {
  if (testing::runs_on_mysql()) {
    return {"innodb-flush-log-at-trx-commit=1", "innodb-buffer-pool-size=512M",
            "innodb-redo-log-capacity=1G", "innodb-doublewrite=ON", "innodb-file-per-table=ON"};
  }
  return {"innodb-flush-log-at-trx-commit=1", "innodb-buffer-pool-size=512M", "log-bin=binlog",
          "binlog-format=ROW", "sync-binlog=1"};
}

/// Writes 300-byte payloads of 50,000 aggregates into a new database.
std::string new_backlog(testing::Mariadb& server, std::int64_t events) {
  auto database = server.create_database();
  create_tables(*make_mariadb_migrator({server.url(database), {}, 64}));
  testing::MariadbSession session(server, database);
  session.run(
      "SET @postrider_ordering = 'off', /*M! max_recursive_iterations */"
      " /*!80000 cte_max_recursion_depth */ = 100000000");
  session.run(
      "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload) "
      "WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < " +
      std::to_string(events) +
      ") SELECT 'account', n % 50000, 'account.changed', repeat('x', 300) FROM numbers");
  session.run("ANALYZE TABLE outbox_events");
  return database;
}

/// The usual hand-written relay: lock 100 rows, mark them, commit. Returns its time in seconds.
double poll_bare(const testing::Mariadb& server, const std::string& database, std::int64_t events) {
  const auto begun = std::chrono::steady_clock::now();
  testing::MariadbSession session(server, database);
  session.run("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
  auto* const handle = static_cast<MYSQL*>(session.handle());
  for (std::int64_t read = 0; read < events;) {
    session.run("START TRANSACTION");
    if (mysql_query(handle,
                    "SELECT seq, id, aggregate_type, aggregate_id, type, headers, payload "
                    "FROM outbox_events FORCE INDEX (outbox_events_unrouted_idx) "
                    "WHERE routed_at IS NULL ORDER BY seq LIMIT 100 FOR UPDATE SKIP LOCKED") != 0) {
      throw std::runtime_error(mysql_error(handle));
    }
    const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> rows(mysql_store_result(handle),
                                                                        mysql_free_result);
    if (rows == nullptr) throw std::runtime_error(mysql_error(handle));
    std::string seqs;
    for (; MYSQL_ROW row = mysql_fetch_row(rows.get()); ++read)
      seqs.append(seqs.empty() ? "" : ",").append(row[0]);
    session.run("UPDATE outbox_events SET routed_at = utc_timestamp(6) WHERE seq IN (" + seqs +
                ")");
    session.run("COMMIT");
  }
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
}

double relay(const testing::Mariadb& server, const std::string& database, std::int64_t events) {
  const auto journal = std::make_shared<testing::Journal>();
  return timed_drain(RelayStore{make_mariadb_store({server.url(database), {}, 64})},
                     testing::make_memory_publisher(journal, Route().window),
                     static_cast<std::size_t>(events), [&journal] { journal->clear(); })
      .seconds;
}

nlohmann::json run(const Arguments& arguments) {
  const auto name = arguments.text("server");
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread has started yet
  if (name == "mysql") setenv("POSTRIDER_TEST_ON_MYSQL", "1", 1);
  auto result = nlohmann::json::object();
  if (!testing::why_no_mariadb().empty()) return result;
  testing::MariadbServer server(production_settings());
  const auto events = arguments.number("events", 1);
  const auto rate_of = [&](const auto drain) {
    const auto database = new_backlog(server, events);
    const double seconds = drain(server, database, events);
    server.drop_database(database);
    return static_cast<double>(events) / seconds;
  };
  for (std::int64_t pair = 0; pair < arguments.number("pairs", 1); ++pair) {
    const double bare = rate_of(poll_bare);
    result[name + "_drain"].push_back(nlohmann::json::array({bare, rate_of(relay)}));
  }
  return result;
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
