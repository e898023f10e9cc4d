#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <thread>
#include <utility>

#include <postrider/store/mariadb.hpp>

#include "base/try.hpp"
#include "store/common/schema_change.hpp"
#include "store/common/sql_names.hpp"
#include "store/mariadb/connection/mariadb_connection.hpp"
#include "store/mariadb/schema/mariadb_script.hpp"
#include "store/mariadb/schema/mysql_script.hpp"
#include "store/sql/migrator.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

namespace statements = sql::store_mariadb;

/// A printed script does not know its server, so it asks for Galera when it runs.
std::string with_galera_branch(const std::string& create_sequence) {
  auto is_galera = statements_of(statements::schema_galera).front();
  is_galera.pop_back();
  return fmt::format("BEGIN NOT ATOMIC\nIF EXISTS ({}) THEN\n{};\nELSE\n{};\nEND IF;\nEND",
                     is_galera, without_sequence_cache(create_sequence), create_sequence);
}

/// Rewrites a script for other tools. A trigger's body becomes a string, so that no DELIMITER is
/// needed. Nothing checks the names beforehand, so a table that exists is an error, and a view that
/// exists is kept. On MySQL that view is an error too.
std::string for_other_tools(std::string_view sql, bool mysql) {
  constexpr std::string_view lenient_table = "CREATE TABLE IF NOT EXISTS ";
  constexpr std::string_view replacing_view = "CREATE OR REPLACE VIEW {prefix}outbox ";
  std::string script;
  for (auto statement : statements_of(sql)) {
    statement.erase(statement.find_last_not_of('\n') + 1);
    if (statement.starts_with("CREATE SEQUENCE ")) statement = with_galera_branch(statement);
    if (statement.starts_with(lenient_table)) {
      statement.replace(0, lenient_table.size(), "CREATE TABLE ");
    } else if (statement.starts_with(replacing_view)) {
      statement.replace(
          0, replacing_view.size(),
          mysql ? "CREATE VIEW {prefix}outbox " : "CREATE VIEW IF NOT EXISTS {prefix}outbox ");
    } else if (statement.find(";\n") != std::string::npos) {
      std::string literal;
      for (const char c : statement)
        literal.append(c == '\'' || c == '\\' ? 2 : 1, c);
      statement = fmt::format("EXECUTE IMMEDIATE '{}'", literal);
    }
    script.append(statement).append(";\n\n");
  }
  return script;
}

/// MariaDB commits each statement of a migration by itself. So a lock of the session lets one run
/// at a time, each statement can be repeated, and a step is recorded behind its last one: what was
/// killed midway is simply run again.
class MariadbMigrator final : public SqlMigrator {
 public:
  explicit MariadbMigrator(MariadbOptions options)
      : SqlMigrator(&connection_), connection_(std::move(options)) {
    connection_.keep_session();
  }

 private:
  Result<AppliedSteps> read_steps(Deadline deadline) override {
    if (auto opened = connection_.ready(deadline); !opened) return opened.error();
    return applied_steps(connection_);
  }

  [[nodiscard]] StepScripts scripts_for(const Migration& step) const override {
    if (connection_.mysql()) return mysql_scripts(step, connection_.names().prefix);
    return {std::string(step.up), std::string(step.down)};
  }

  [[nodiscard]] std::string render(std::string_view sql) const override {
    const auto& options = connection_.options();
    const auto text = with_partitions(substitute_names(sql, options.names), options.partitions);
    return connection_.peers().galera ? without_sequence_cache(text) : text;
  }

  Result<void> around_all(Deadline deadline, const Work& work) override {
    if (auto opened = connection_.ready(deadline); !opened) return opened.error();
    {
      auto lock = connection_.query(statements::schema_lock);
      lock.bind(":seconds", std::max<std::int64_t>(deadline.remaining().count() / 1000, 0));
      const bool locked = lock.next() && lock.integer(0) == 1;
      if (auto asked = lock.result(); !asked) {
        if (asked.error().code != ErrorCode::unsupported) return asked;
        POSTRIDER_TRY(
            connection_.run_text(std::string(mariadb_lock_wait_limit), "session settings"));
        return on_one_node(deadline, work, /*by_session=*/true);
      }
      if (!locked) {
        return connection_.error(
            ErrorCode::busy, Disposition::retry,
            "another migration of this database is running. Try again when it is done.");
      }
    }
    auto result = connection_.run_text(std::string(mariadb_lock_wait_limit), "session settings");
    if (result) result = connection_.peers().may_write() ? on_one_node(deadline, work) : work();
    // A session that is gone has given the lock back by that.
    auto unlock = connection_.query(statements::schema_unlock);
    if (auto unlocked = unlock.run(); !unlocked && result) return unlocked.error();
    return result;
  }

  /// Other nodes do not see the session's lock, and the same CREATE TRIGGER on two of them hangs a
  /// whole Galera cluster. A row of this node is left from a crash, because we hold that lock.
  /// Percona's cluster forbids the lock, so there the row is held `by_session`.
  Result<void> on_one_node(Deadline deadline, const Work& work, bool by_session = false) {
    auto identify = connection_.query(statements::schema_node_identify);
    POSTRIDER_TRY(identify.bind(":by_session", std::int64_t{by_session ? 1 : 0}).run());
    POSTRIDER_TRY(connection_.query(statements::schema_node_create).run());
    const auto patience =
        Deadline::after(std::min(deadline.remaining() / 2, milliseconds(120'000)));
    for (auto locked = lock_node(by_session); !locked; locked = lock_node(by_session)) {
      const auto code = locked.error().code;
      if (patience.passed() || (code != ErrorCode::timeout && code != ErrorCode::conflict))
        return locked;
      std::this_thread::sleep_for(milliseconds(500));
    }
    const auto result = work();
    const auto unlocked = connection_.query(statements::schema_node_unlock).run();
    return result ? unlocked : result;
  }

  Result<void> lock_node(bool by_session) {
    if (by_session) POSTRIDER_TRY(connection_.query(statements::schema_node_recover).run());
    POSTRIDER_TRY(connection_.query(statements::schema_node_lock).run());
    auto holder = connection_.query(statements::schema_node_holder);
    const bool is_held = holder.next();
    if (is_held && holder.integer(1) != 0) return {};
    const auto node = is_held ? holder.text(0) : "another node";
    POSTRIDER_TRY(holder.result());
    return connection_.error(
        ErrorCode::timeout, Disposition::retry,
        fmt::format("another migration runs on {}. If it has died, migrate through that node, or "
                    "delete the row of {}postrider_migration_lock.",
                    node, connection_.names().prefix));
  }

  Result<void> run_script(std::string_view sql, const std::string& doing) override {
    for (const auto& statement : statements_of(render(sql))) {
      auto done = connection_.run_text(statement, doing);
      if (!done && !(connection_.mysql() && was_executed_before(statement, done.error())))
        return done;
    }
    return {};
  }

  Result<void> run_up(const Migration& step, const SchemaObjects& objects,
                      const std::string& doing) override {
    if (auto made = connection_.query(statements::schema_create).run(); !made) return made;
    return run_script(objects.up_script(step.number, step.up), doing);
  }

  MariadbConnection connection_;
};

}  // namespace
}  // namespace store::mariadb

Result<MigrationScripts> mariadb_migration_scripts(const MariadbOptions& options, bool with_view,
                                                   Deadline deadline) {
  using namespace store::mariadb;
  if (auto valid = validate(options.names, store::SchemaSupport::none); !valid)
    return valid.error();
  MigrationScripts scripts;
  MariadbConnection connection(options);
  const bool reached = connection.ready(deadline).ok();
  const bool mysql = reached && connection.mysql();
  if (!reached) {
    scripts.assumption =
        "the server could not be asked whether it is MySQL, so the SQL is for MariaDB.";
  }
  store::SchemaObjects objects(connection.migrations(), options.names.prefix);
  if (reached) objects = POSTRIDER_TRY(store::find_objects(connection));
  if (mysql && objects.view_name_is_taken()) with_view = false;
  const auto render = [&](std::string_view text) {
    return with_partitions(store::substitute_names(text, options.names), options.partitions);
  };
  const auto adapt = [&](std::string_view up) { return for_other_tools(up, mysql); };
  std::vector<store::Migration> steps(connection.migrations().begin(),
                                      connection.migrations().end());
  std::deque<std::string> texts;  // `steps` only refers to them.
  for (auto& step : steps) {
    if (mysql) step.up = texts.emplace_back(mysql_scripts(step, options.names.prefix).up);
  }
  scripts.steps = store::scripts_of(steps, with_view, statements::schema_create, render, adapt);
  scripts.removal = render(store::removal_script(objects, connection.dialect(), with_view));
  return scripts;
}

std::unique_ptr<Migrator> make_mariadb_migrator(MariadbOptions options) {
  return std::make_unique<store::mariadb::MariadbMigrator>(std::move(options));
}

}  // namespace postrider
