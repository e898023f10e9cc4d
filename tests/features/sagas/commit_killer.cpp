// Preloaded into a program, this puts a crash point before and after each of its commits on SQLite
// and PostgreSQL. Transactions that only read or keep a relay's lease have none: they come with
// time and not with work, so their number has no end.

#include "features/sagas/commit_killer.hpp"

#include <dlfcn.h>
#include <libpq-fe.h>
#include <sqlite3.h>

#include <csignal>
#include <string_view>
#include <utility>

namespace {

/// A transaction stays on one thread, and a thread has one at a time.
thread_local bool has_written = false;

void crash_point() {
  using namespace postrider::testing;
  static auto& countdown = map_countdown(std::getenv(countdown_variable));
  int left = countdown;
  while (left > 0 && !countdown.compare_exchange_weak(left, left - 1)) {
  }
  if (left == 1) ::kill(::getpid(), SIGKILL);
}

void before_commit() {
  if (has_written) crash_point();
}

void after_statement(std::string_view statement) {
  if (statement == "ROLLBACK") has_written = false;
  if (statement == "COMMIT" && std::exchange(has_written, false)) crash_point();
}

void on_sqlite_row(void* /*context*/, int /*operation*/, const char* /*database*/,
                   const char* table, sqlite3_int64 /*row*/) {
  if (std::string_view(table) != "outbox_partitions") has_written = true;
}

int on_sqlite_statement(unsigned moment, void* /*context*/, void* statement, void* /*detail*/) {
  const char* const sql = sqlite3_sql(static_cast<sqlite3_stmt*>(statement));
  if (sql == nullptr) return 0;
  if (moment == SQLITE_TRACE_STMT && std::string_view(sql) == "COMMIT") before_commit();
  if (moment == SQLITE_TRACE_PROFILE) after_statement(sql);
  return 0;
}

int watch_sqlite(sqlite3* database, char** /*error*/, const sqlite3_api_routines* /*api*/) {
  sqlite3_update_hook(database, on_sqlite_row, nullptr);
  return sqlite3_trace_v2(database, SQLITE_TRACE_STMT | SQLITE_TRACE_PROFILE, on_sqlite_statement,
                          nullptr);
}

[[maybe_unused]] const int watching =
    sqlite3_auto_extension(reinterpret_cast<void (*)()>(watch_sqlite));

template <class Function>
Function* original(const char* name) {
  return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

PGresult* after_result(PGresult* result) {
  if (result != nullptr) after_statement(PQcmdStatus(result));
  return result;
}

}  // namespace

// An application's connection.
PGresult* PQexecParams(PGconn* connection, const char* sql, int count, const Oid* types,
                       const char* const* values, const int* lengths, const int* formats,
                       int format) {
  static const auto next = original<decltype(PQexecParams)>("PQexecParams");
  auto* const result = next(connection, sql, count, types, values, lengths, formats, format);
  if (result != nullptr && !std::string_view(PQcmdStatus(result)).starts_with("SELECT") &&
      std::atoi(PQcmdTuples(result)) > 0)
    has_written = true;
  return result;
}

PGresult* PQexec(PGconn* connection, const char* sql) {
  static const auto next = original<decltype(PQexec)>("PQexec");
  if (std::string_view(sql) == "COMMIT") before_commit();
  return after_result(next(connection, sql));
}

// A relay's pipeline, whose results come only after the commit was sent.
int PQsendQueryPrepared(PGconn* connection, const char* name, int count, const char* const* values,
                        const int* lengths, const int* formats, int format) {
  static const auto next = original<decltype(PQsendQueryPrepared)>("PQsendQueryPrepared");
  const std::string_view statement = name;
  if (statement == "events_set_routed" || statement == "deliveries_update") has_written = true;
  if (statement == "session_commit") before_commit();
  return next(connection, name, count, values, lengths, formats, format);
}

PGresult* PQgetResult(PGconn* connection) {
  static const auto next = original<decltype(PQgetResult)>("PQgetResult");
  return after_result(next(connection));
}
