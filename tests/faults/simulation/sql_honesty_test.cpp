// The simulator's SQL model against each real database. Without this it could be confidently wrong.
#include <array>
#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <gtest/gtest-spi.h>
#include <gtest/gtest.h>
#include <sqlite3.h>

#include "faults/simulation/sql_script.hpp"
#include "stores/mariadb_database.hpp"
#include "stores/postgres_database.hpp"

namespace postrider::testing {
namespace {

using simulation::Dialect;
using Texts = std::vector<std::string>;
using Phrases = std::map<std::string, std::string>;

// ---- the cases

/// Each of `firsts` meets each of `seconds` on one key, and then commits or rolls back.
Texts pairs(const Texts& firsts, const Texts& seconds, const std::string& key) {
  Texts scripts;
  for (const auto& first : firsts) {
    for (const auto& second : seconds) {
      for (const std::string end : {"commit", "rollback"}) {
        scripts.push_back("A " + first + " " + key + "; B " + second + " " + key +
                          "; C select; A " + end + "; B select; C select");
      }
    }
  }
  return scripts;
}

const Texts writes{"insert", "claim", "add", "swap", "delete"};
const Texts locks{"share", "lock", "nowait", "skip"};

const std::vector<Texts> cases_of_all{
    pairs({"add", "delete"}, writes, "1"),
    pairs({"insert"}, writes, "3"),
    {
        "A add 1; A insert 3; A delete 2; A select; B select; A rollback",
        "A add 1; B add 2; A commit",
        "A insert 3; A insert 1; A add 2; A commit",  // what an error leaves of the transaction
        "A claim 3; B claim 3; A die",                // a death releases locks
        "A select; B add 1; B commit; A add 2; A rollback",  // SQLITE_BUSY_SNAPSHOT
        "A select; B add 1; A add 2; B rollback; A add 2",   // SQLITE_BUSY without a wait
    },
};

const std::vector<Texts> cases_of_servers{
    pairs({"add", "delete", "share", "lock"}, locks, "1"),
    pairs({"share", "lock"}, writes, "1"),
    pairs({"insert"}, locks, "3"),
    {
        "A nextval; B nextval; A rollback; C nextval",                     // a gap
        "A insert 3; B insert 4; B commit; C select; A commit; C select",  // a late commit
        "A share 1; B add 1; A add 2; A commit",           // a takeover waits for a settle
        "A select; B add 1; B commit; A add 2; A commit",  // a subquery does not fence
        "A share 1; B share 1; C add 1; A commit; B commit",
        "A share 1; B add 1; C share 1; A commit",           // does a reader pass the queue?
        "A lock 1; C lock 1; B lock 1; A commit; C commit",  // first come, first served
        "A skip 1; B skip 1; B skip 2; C skip 1; C skip 2",
        "A lock 1; B add 2; B nowait 1; C skip 2; B commit",  // 1205 leaves the transaction open
        "A repeatable; A select; B add 1; B commit; A select; A add 2",
        "A repeatable; A select; B add 1; B commit; A add 1; A rollback",  // 40001 and 1020
        "A repeatable; A select; B add 1; A add 1; B rollback",
        // B closes the cycle, and has done the least.
        "A insert 3; A insert 4; A add 1; B add 2; A add 2; B add 1; B rollback",
        "A insert 3; A insert 4; A share 1; B share 1; A add 1; B add 1; B rollback",
    },
};

const Texts cases_of_postgres{
    "A xid; B xid; A commit; C snapshot",  // B is open, and in no list
    "A xid; B xid; B commit; C snapshot; A rollback; C snapshot",
    "A select; B insert 3; A insert 4; A xid; B xid; A commit; C snapshot",
    "A advisory; C advisory; B advisory; A commit; C rollback",
    "A advisory; B xid; A xid",               // an advisory lock assigns no xid
    "A share 1; B add 1; A add 1; A commit",  // a settle stores its mark before the takeover
    "A repeatable; A select; B claim 3; A claim 3; B commit; A rollback",
};

// ---- the databases

/// Turns verbs into SQL, and rows and errors into answers.
class SqlSpeaker : public ScriptedDatabase {
 public:
  std::string execute(const ScriptedStatement& statement) override {
    const auto& [session, verb, key] = statement;
    if (verb == "die") {
      connect(session);
      return "ok";
    }
    auto sql = statements_.at(verb);
    const auto hole = sql.find('?');
    if (hole != std::string::npos) sql.replace(hole, 1, std::to_string(key));
    try {
      std::string text;
      for (const auto& row : rows(session, sql))
        text += row + " ";
      if (hole != std::string::npos) return text.empty() ? "no_row" : "ok";
      return text.empty() ? "ok" : text;
    } catch (const std::runtime_error& error) {
      return status_of(error.what());
    }
  }

  void expect_as_modelled(Dialect dialect, const std::vector<Texts>& cases) {
    for (std::size_t session = 0; session < scripted_sessions; ++session)
      connect(session);
    for (const auto& scripts : cases) {
      for (const auto& script : scripts)
        expect_same_results(dialect, *this, script);
    }
  }

 protected:
  static constexpr auto create = "CREATE TABLE t (k INT PRIMARY KEY, v INT)";
  static constexpr auto fill = "INSERT INTO t VALUES (1, 10), (2, 20)";

  Phrases statements_{
      {"begin", "BEGIN"},
      {"commit", "COMMIT"},
      {"rollback", "ROLLBACK"},
      {"select", "SELECT k, v FROM t ORDER BY k"},
      {"insert", "INSERT INTO t VALUES (?, 0) RETURNING k"},
      {"claim", "INSERT INTO t VALUES (?, 0) ON CONFLICT DO NOTHING RETURNING k"},
      {"add", "UPDATE t SET v = v + 1 WHERE k = ? RETURNING k"},
      {"swap", "UPDATE t SET v = 11 WHERE k = ? AND v = 10 RETURNING k"},
      {"delete", "DELETE FROM t WHERE k = ? RETURNING k"},
      {"share", "SELECT k FROM t WHERE k = ? FOR SHARE"},
      {"lock", "SELECT k FROM t WHERE k = ? FOR UPDATE"},
      {"nowait", "SELECT k FROM t WHERE k = ? FOR UPDATE NOWAIT"},
      {"skip", "SELECT k FROM t WHERE k = ? FOR UPDATE SKIP LOCKED"},
  };
  Phrases errors_;  // by a part of the message

 private:
  virtual void connect(std::size_t session) = 0;
  virtual Texts rows(std::size_t session, const std::string& sql) = 0;

  std::string status_of(const std::string& message) const {
    for (const auto& [phrase, status] : errors_) {
      if (message.find(phrase) != std::string::npos) return status;
    }
    return message;
  }
};

class ScriptedPostgres final : public SqlSpeaker {
 public:
  ScriptedPostgres() {
    statements_["repeatable"] = "BEGIN ISOLATION LEVEL REPEATABLE READ";
    statements_["nextval"] = "SELECT nextval('s')";
    statements_["advisory"] = "SELECT pg_advisory_xact_lock(?)";
    errors_ = {{"duplicate key", "duplicate"},
               {"could not obtain lock", "busy"},
               {"deadlock detected", "deadlock"},
               {"could not serialize", "conflict"},
               {"transaction is aborted", "aborted"}};
    observer_.run(std::string(create) + "; CREATE SEQUENCE s");
  }

  void reset() override {
    const auto first = observer_.run("SELECT setval('s', 1, false); DELETE FROM t; " +
                                     std::string(fill) + "; SELECT txid_current()");
    statements_["xid"] = "SELECT txid_current() - " + first;
    statements_["snapshot"] =
        "SELECT x - " + first +
        " FROM (SELECT txid_snapshot_xip(txid_current_snapshot()) UNION "
        "SELECT txid_snapshot_xmax(txid_current_snapshot())) AS s (x) ORDER BY 1";
  }

  bool waits(std::size_t session) override {
    return observer_.run("SELECT pg_blocking_pids($1)", {pids_.at(session)}) != "{}";
  }

 private:
  void connect(std::size_t session) override {
    auto& opened = sessions_.at(session).emplace(server_.conninfo("postgres"));
    pids_.at(session) = std::to_string(opened.backend_pid());
    if (session == 1) opened.run("SET deadlock_timeout = '10ms'");  // whoever looks is the victim
  }
  Texts rows(std::size_t session, const std::string& sql) override {
    return sessions_.at(session)->rows(sql);
  }

  // Its own, as nobody else may use xids.
  PostgresServer server_{
      Texts{"autovacuum=off", "fsync=off", "deadlock_timeout=1h", "lc_messages=C"}};
  PostgresSession observer_{server_.conninfo("postgres")};
  std::array<std::optional<PostgresSession>, scripted_sessions> sessions_;
  std::array<std::string, scripted_sessions> pids_;
};

class ScriptedMariadb final : public SqlSpeaker {
 public:
  ScriptedMariadb() {
    statements_["repeatable"] = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ";
    statements_["nextval"] = "SELECT NEXTVAL(s)";
    statements_["claim"] = "INSERT IGNORE INTO t VALUES (?, 0) RETURNING k";
    statements_["share"] = "SELECT k FROM t WHERE k = ? LOCK IN SHARE MODE";
    errors_ = {{"Duplicate entry", "duplicate"},
               {"Lock wait timeout", "busy"},
               {"Deadlock found", "deadlock"},
               {"Record has changed", "conflict"}};
    observer_.run(create);
    observer_.run("CREATE SEQUENCE s");
  }

  // A deleted row can be locked until it is purged, so the table is made anew.
  void reset() override {
    for (const auto* sql : {"TRUNCATE t", fill, "ALTER SEQUENCE s RESTART"})
      observer_.run(sql);
  }

  // information_schema.innodb_trx is a cache, which polling keeps from being refreshed.
  bool waits(std::size_t session) override {
    const auto status = observer_.rows("SHOW ENGINE INNODB STATUS").at(0);
    const auto own =
        status.find("thread id " + ids_.at(session) + ",", status.find("LIST OF TRANSACTIONS"));
    return own != std::string::npos &&
           status.find("LOCK WAIT", status.rfind("---TRANSACTION", own)) < own;
  }

 private:
  void connect(std::size_t session) override {
    auto& opened = sessions_.at(session).emplace(shared_mariadb(), database_.name());
    ids_.at(session) = std::to_string(opened.id());
    opened.run("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
    opened.run(
        "SET autocommit = 0, innodb_snapshot_isolation = ON, innodb_lock_wait_timeout = 600");
  }

  Texts rows(std::size_t session, const std::string& sql) override {
    auto& client = *sessions_.at(session);
    const auto returning = sql.find(" RETURNING");
    if (returning == std::string::npos) return client.rows(sql);
    client.run(sql.substr(0, returning));
    return Texts(std::stoul(client.run("SELECT ROW_COUNT()")));
  }

  MariadbDatabase database_;
  MariadbSession observer_{shared_mariadb(), database_.name()};
  std::array<std::optional<MariadbSession>, scripted_sessions> sessions_;
  std::array<std::string, scripted_sessions> ids_;
};

class ScriptedSqlite final : public SqlSpeaker {
 public:
  ScriptedSqlite() {
    errors_ = {{code_text(SQLITE_CONSTRAINT_PRIMARYKEY), "duplicate"},
               {code_text(SQLITE_BUSY), "busy"},
               {code_text(SQLITE_BUSY_SNAPSHOT), "conflict"}};
  }

  void reset() override {
    for (const auto* sql : {"DROP TABLE IF EXISTS t", create, fill})
      rows(0, sql);
  }
  bool waits(std::size_t session) override { return waiting_.at(session).exchange(false); }

 private:
  static std::string code_text(int code) { return std::to_string(code).insert(0, 1, '(') + ")"; }

  void connect(std::size_t session) override {
    sqlite3* opened = nullptr;
    sqlite3_open((folder_.path() + "/t.db").c_str(), &opened);
    sessions_.at(session).reset(opened, sqlite3_close);
    const auto keep_waiting = [](void* flag, int /*calls*/) {
      *static_cast<std::atomic<bool>*>(flag) = true;
      sqlite3_sleep(1);
      return 1;
    };
    sqlite3_busy_handler(opened, keep_waiting, &waiting_.at(session));
    rows(session, "PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF");
  }

  Texts rows(std::size_t session, const std::string& sql) override {
    const auto collect = [](void* into, int columns, char** values, char** /*names*/) {
      auto& row = static_cast<Texts*>(into)->emplace_back(values[0]);
      if (columns > 1) row.append("|").append(values[1]);
      return 0;
    };
    Texts found;
    auto* const handle = sessions_.at(session).get();
    const int code = sqlite3_exec(handle, sql.c_str(), collect, &found, nullptr);
    waiting_.at(session) = false;
    if (code != SQLITE_OK) throw std::runtime_error(code_text(sqlite3_extended_errcode(handle)));
    return found;
  }

  TemporaryFolder folder_{"sql-honesty"};
  std::array<std::atomic<bool>, scripted_sessions> waiting_{};
  std::array<std::shared_ptr<sqlite3>, scripted_sessions> sessions_;
};

TEST(SqlHonesty, The_model_answers_and_waits_as_PostgreSQL_does) {
  POSTRIDER_NEEDS_POSTGRES();
  ScriptedPostgres real;
  for (const auto& cases : {cases_of_all, cases_of_servers, std::vector<Texts>{cases_of_postgres}})
    real.expect_as_modelled(Dialect::postgres, cases);
}

TEST(SqlHonesty, The_model_answers_and_waits_as_MariaDB_does) {
  POSTRIDER_NEEDS_MARIADB();
  ScriptedMariadb real;
  for (const auto& cases : {cases_of_all, cases_of_servers})
    real.expect_as_modelled(Dialect::mariadb, cases);
}

TEST(SqlHonesty, The_model_answers_and_waits_as_SQLite_does) {
  ScriptedSqlite().expect_as_modelled(Dialect::sqlite, cases_of_all);
}

TEST(SqlHonesty, The_model_of_another_database_is_told_apart) {
  const std::vector<Texts> cases{Texts{"A select; B add 1; B commit; A select"}};
  EXPECT_NONFATAL_FAILURE(ScriptedSqlite().expect_as_modelled(Dialect::postgres, cases), "1|11");
}

}  // namespace
}  // namespace postrider::testing
