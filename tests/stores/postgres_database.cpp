#include "stores/postgres_database.hpp"

#include <signal.h>  // NOLINT(modernize-deprecated-headers): kill is POSIX

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <thread>
#include <utility>

#include "support/servers/pgbouncer.hpp"

namespace postrider::testing {
namespace {

constexpr const char* own_tables =
    "SELECT format('%I.%I', schemaname, tablename) FROM pg_tables "
    "WHERE schemaname NOT IN ('pg_catalog', 'information_schema')";

void migrate_database(const PostgresOptions& options) {
  const auto done =
      make_postgres_migrator(options)->up(std::nullopt, Deadline::after(std::chrono::seconds(30)));
  if (!done) throw std::runtime_error(describe(done.error()));
}

/// Copying a database takes a quarter of the time of migrating one. The first test makes it.
std::string migrated_template(Postgres& server) {
  std::string name = "migrated_by_library";
  PostgresSession session(server.conninfo("postgres"));
  session.run("SELECT pg_advisory_lock(hashtext('" + name + "'))");
  if (!session.rows("SELECT 1 FROM pg_database WHERE datname = '" + name + "'").empty())
    return name;
  const auto draft = server.create_database();
  PostgresOptions options;
  options.conninfo = server.conninfo(draft);
  migrate_database(options);
  session.run("ALTER DATABASE " + draft + " IS_TEMPLATE true ALLOW_CONNECTIONS false");
  session.run("ALTER DATABASE " + draft + " RENAME TO " + name);
  return name;
}

}  // namespace

PostgresDatabase::PostgresDatabase(PostgresOptions options, Postgres* server)
    : server_(server != nullptr ? server : &shared_postgres()), options_(std::move(options)) {
  const bool is_usual = server == nullptr && options_.names.schema.empty() &&
                        options_.names.prefix.empty() &&
                        options_.partitions == PostgresOptions().partitions;
  name_ = server_->create_database(is_usual ? migrated_template(*server_) : "template1");
  const int pooler = server == nullptr ? transaction_pooler_port() : 0;
  options_.conninfo = pooler == 0 ? conninfo() : server_->tcp_conninfo(name_, "postgres", pooler);
  if (!is_usual) migrate();
}

PostgresDatabase::~PostgresDatabase() {
  if (server_->running()) server_->drop_database(name_);
}

void PostgresDatabase::migrate() const {
  migrate_database(options_);
}

void PostgresDatabase::end_sessions() const {
  PostgresSession session(server_->conninfo("postgres"));
  const auto pids =
      session.rows("SELECT pid FROM pg_stat_activity WHERE datname = '" + name_ + "'");
  for (const auto& pid : pids)
    session.run("SELECT pg_terminate_backend(" + pid + ")");
  // Only a process that is gone has closed its socket.
  for (const auto& pid : pids) {
    while (::kill(std::stoi(pid), 0) == 0 || errno != ESRCH) {
      std::this_thread::sleep_for(std::chrono::milliseconds(2));
    }
  }
}

std::vector<std::string> PostgresDatabase::rows_as_inserts() const {
  const auto session = open_session();
  std::vector<std::string> inserts;
  for (const auto& table : session->rows(own_tables)) {
    const auto rows = session->run("SELECT quote_literal(json_agg(t)) FROM " + table + " t");
    if (rows.empty()) continue;
    inserts.push_back("INSERT INTO " + table +
                      " SELECT * FROM json_populate_recordset(NULL::" + table + ", " + rows + ")");
  }
  return inserts;
}

void PostgresDatabase::replace_rows(const std::vector<std::string>& inserts) const {
  const auto session = open_session();
  session->run("SET session_replication_role = replica");  // no triggers and no foreign keys
  for (const auto& table : session->rows(own_tables))
    session->run("DELETE FROM " + table);
  session->run("SELECT count(setval(seqrelid, seqstart, false)) FROM pg_sequence");
  for (const auto& insert : inserts)
    session->run(insert);
}

bool lacks_postgres() {
  return lacks(why_no_postgres());
}

std::string insert_undecodable_event(PostgresSession& session, const std::string& events_table) {
  session.run("SET session_replication_role = replica");
  return session.run("INSERT INTO " + events_table + " (xid, seq, slot, type, payload, headers)" +
                     " VALUES (pg_current_xact_id(), nextval('" + events_table +
                     R"(_seq'), 0, 'x', '{}', '{"a": 1e999}') RETURNING id)");
}

bool lacks(const std::string& why) {
  if (why.empty()) return false;
  if (std::getenv("CI") != nullptr) {
    ADD_FAILURE() << why;
  } else {
    [&] { GTEST_SKIP() << why; }();
  }
  return true;
}

}  // namespace postrider::testing
