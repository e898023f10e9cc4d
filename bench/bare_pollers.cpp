#include <sqlite3.h>

#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>

#include "bench/bare.hpp"
#include "bench/bare_libpq.hpp"

namespace postrider::bench {
namespace {

constexpr std::uint64_t bigint_type = 20;

std::string select_batch(const std::string& table) {
  return "SELECT seq, id, aggregate_type, aggregate_id, type, payload, content_type, headers, "
         "created_at FROM " +
         table + " WHERE routed_at IS NULL ORDER BY seq LIMIT 100";
}

/// Runs `batch`, which returns how many rows it has marked, until `events` rows are marked.
template <class Batch>
double seconds_to_mark(std::chrono::steady_clock::time_point begun, std::int64_t events,
                       const Batch& batch) {
  for (std::int64_t done = 0; done < events;) {
    const int marked = batch();
    if (marked == 0) throw std::runtime_error("the poller found fewer events than expected");
    done += marked;
  }
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begun).count();
}

/// A callback of sqlite3_exec that appends the row's first column to a list.
int append_seq(void* list, int /*count*/, char** values, char** /*names*/) {
  auto& seqs = *static_cast<std::string*>(list);
  seqs.append(seqs.empty() ? "" : ",").append(values[0]);
  return 0;
}

}  // namespace

double poll_postgres(const std::string& conninfo, std::int64_t events) {
  const auto begun = std::chrono::steady_clock::now();
  const auto connection = open_session(conninfo);
  prepare(connection, "begin", "BEGIN");
  prepare(connection, "read", select_batch("poller_events") + " FOR UPDATE SKIP LOCKED");
  prepare(connection, "mark",
          "UPDATE poller_events SET routed_at = now() WHERE seq = ANY ($1::bigint[])");
  prepare(connection, "commit", "COMMIT");
  return seconds_to_mark(begun, events, [&] {
    execute(connection, "begin", {}, PGRES_COMMAND_OK);
    const auto rows = execute(connection, "read", {}, PGRES_TUPLES_OK);
    if (touch(rows) == 0) return 0;
    execute(connection, "mark", {array_of_first_column(rows, bigint_type)}, PGRES_COMMAND_OK);
    execute(connection, "commit", {}, PGRES_COMMAND_OK);
    return PQntuples(rows.get());
  });
}

double poll_sqlite(const std::string& file, std::int64_t events) {
  const auto begun = std::chrono::steady_clock::now();
  sqlite3* opened = nullptr;
  const int status = sqlite3_open_v2(file.c_str(), &opened, SQLITE_OPEN_READWRITE, nullptr);
  const std::unique_ptr<sqlite3, decltype(&sqlite3_close)> database(opened, &sqlite3_close);
  if (status != SQLITE_OK) throw std::runtime_error(sqlite3_errstr(status));
  std::string seqs;
  const auto run = [&](const std::string& sql) {
    if (sqlite3_exec(database.get(), sql.c_str(), append_seq, &seqs, nullptr) != SQLITE_OK) {
      throw std::runtime_error(sqlite3_errmsg(database.get()));
    }
  };
  run("PRAGMA synchronous = FULL");
  return seconds_to_mark(begun, events, [&] {
    seqs.clear();
    run(select_batch("outbox_events"));
    run("UPDATE outbox_events SET routed_at = strftime('%Y-%m-%dT%H:%M:%f000Z', 'now') "
        "WHERE seq IN (" +
        seqs + ")");
    return sqlite3_changes(database.get());
  });
}

}  // namespace postrider::bench
