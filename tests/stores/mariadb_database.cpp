#include "stores/mariadb_database.hpp"

#include <chrono>
#include <cstdlib>
#include <map>
#include <stdexcept>
#include <thread>
#include <utility>

namespace postrider::testing {
namespace {

std::vector<std::string> tables_of_type(MariadbSession& session, const std::string& type) {
  return session.rows(
      "SELECT table_name FROM information_schema.tables WHERE table_schema = database() "
      "AND table_type = '" +
      type + "'");
}

std::vector<std::string> filled_tables(MariadbSession& session) {
  auto tables = tables_of_type(session, "BASE TABLE");
  std::erase_if(tables, [&](const std::string& table) {
    return session.rows("SELECT 1 FROM " + table + " LIMIT 1").empty();
  });
  return tables;
}

/// Statements that create the tables, views and rows of a database on MySQL, which has no triggers.
std::vector<std::string> dump_of(const MariadbDatabase& database) {
  const auto session = database.open_session();
  const auto definition = [&](const std::string& name) {
    return session->rows("SHOW CREATE TABLE " + name).at(0).substr(name.size() + 1);
  };
  std::vector<std::string> statements = {"SET foreign_key_checks = 0"};
  for (const auto& table : tables_of_type(*session, "BASE TABLE"))
    statements.push_back(definition(table));
  for (const auto& view : tables_of_type(*session, "VIEW")) {
    const auto with_character_sets = definition(view);
    statements.push_back(with_character_sets.substr(0, with_character_sets.find("|utf8")));
  }
  for (auto& insert : database.rows_as_inserts())
    statements.push_back(std::move(insert));
  return statements;
}

/// Migrating is slow on MySQL, so a process does it once, and copies the result for later tests.
void copy_or_migrate(const MariadbDatabase& database) {
  static std::map<std::string, std::vector<std::string>> dumps;
  const auto& options = database.options();
  auto& dump = dumps[options.names.prefix + "." + std::to_string(options.partitions)];
  if (dump.empty()) {
    database.migrate();
    dump = dump_of(database);
    return;
  }
  const auto session = database.open_session();
  for (const auto& statement : dump)
    session->run(statement);
}

}  // namespace

MariadbDatabase::MariadbDatabase(MariadbOptions options, Mariadb* server)
    : server_(server != nullptr ? server : &shared_mariadb()),
      name_(server_->create_database()),
      options_(std::move(options)) {
  options_.url = server_->url(name_);
  if (server == nullptr && runs_on_mysql()) {
    copy_or_migrate(*this);
  } else {
    migrate();
  }
}

MariadbDatabase::~MariadbDatabase() {
  if (server_->running()) server_->drop_database(name_);
}

void MariadbDatabase::migrate() const {
  const auto done =
      make_mariadb_migrator(options_)->up(std::nullopt, Deadline::after(std::chrono::seconds(60)));
  if (!done) throw std::runtime_error(describe(done.error()));
}

void MariadbDatabase::end_sessions() const {
  MariadbSession session(*server_);
  const auto others = "SELECT id FROM information_schema.processlist WHERE db = '" + name_ + "'";
  for (const auto& id : session.rows(others))
    session.refusal("KILL " + id);
  while (!session.rows(others).empty()) {
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
}

std::vector<std::string> MariadbDatabase::rows_as_inserts() const {
  const auto session = open_session();
  session->run("SET group_concat_max_len = 1000000");
  std::vector<std::string> inserts;
  for (const auto& table : filled_tables(*session)) {
    const auto values = session->run(
        "SELECT group_concat('quote(`', column_name, '`)' ORDER BY ordinal_position) FROM "
        "information_schema.columns WHERE table_schema = database() AND table_name = '" +
        table + "'");
    inserts.push_back("INSERT INTO " + table + " VALUES " +
                      session->run("SELECT group_concat('(', concat_ws(',', " + values +
                                   "), ')') FROM " + table));
  }
  return inserts;
}

void MariadbDatabase::replace_rows(const std::vector<std::string>& inserts) const {
  const auto session = open_session();
  session->run("SET foreign_key_checks = 0");
  for (const auto& filled : filled_tables(*session))
    session->run("DELETE FROM " + filled);
  for (const auto& sequence : tables_of_type(*session, "SEQUENCE"))
    session->run("ALTER SEQUENCE " + sequence + " RESTART");
  if (runs_on_mysql())
    session->run("ALTER TABLE " + table("outbox_events") + " AUTO_INCREMENT = 1");
  for (const auto& insert : inserts)
    session->run(insert);
}

std::string undecodable_headers() {
  // Each is a case that this server does not check.
  return runs_on_mysql() ? R"(concat('{"a": "', repeat('x', 4200000), '"}'))"
                         : R"('{"a": 100e307}')";
}

bool lacks_mariadb() {
  const auto why = why_no_mariadb();
  if (why.empty()) return false;
  if (std::getenv("CI") != nullptr) {  // NOLINT(concurrency-mt-unsafe)
    ADD_FAILURE() << why;
  } else {
    [&] { GTEST_SKIP() << why; }();
  }
  return true;
}

}  // namespace postrider::testing
