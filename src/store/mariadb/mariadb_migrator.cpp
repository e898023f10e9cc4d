#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include <postrider/store/mariadb.hpp>
#include <postrider/store/migration_scripts.hpp>

#include "store/common/rows_at_risk.hpp"
#include "store/common/schema_objects.hpp"
#include "store/common/sql_names.hpp"
#include "store/mariadb/mariadb_connection.hpp"
#include "store/mariadb/mariadb_schema.hpp"
#include "store/mariadb/mariadb_script.hpp"
#include "store/mariadb/mysql_script.hpp"
#include "store_mariadb_sql.hpp"

namespace postrider {
namespace store::mariadb {
namespace {

namespace statements = sql::store_mariadb;
using statements::Migration;

Error migration_failed(ErrorCode code, Disposition disposition, std::string message) {
  return {code, disposition, std::move(message), "mariadb", ""};
}

Result<void> check_target(std::optional<int> target) {
  const int newest = std::rbegin(statements::migrations)->number;
  if (!target || (*target >= 0 && *target <= newest)) return {};
  return migration_failed(ErrorCode::invalid_argument, Disposition::reject,
                          fmt::format("there is no schema {}. Give 0 to {}.", *target, newest));
}

/// What a newer build has made is not for this one to change.
Result<void> check_not_newer(const std::map<int, std::string>& applied) {
  const int newest = std::rbegin(statements::migrations)->number;
  if (applied.empty() || applied.rbegin()->first <= newest) return {};
  return migration_failed(
      ErrorCode::schema_mismatch, Disposition::stop,
      fmt::format("the database is at schema {} and this build knows {}. Use the newer "
                  "Postrider's `postrider migrate`.",
                  applied.rbegin()->first, newest));
}

Result<SchemaObjects> find_objects(MariadbConnection& connection) {
  SchemaObjects objects(statements::migrations, connection.options().names.prefix);
  const auto read = objects.add_existing(connection.query(statements::schema_objects));
  if (!read) return read.error();
  return objects;
}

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
class MariadbMigrator final : public Migrator {
 public:
  explicit MariadbMigrator(MariadbOptions options) : connection_(std::move(options)) {}

  Result<std::vector<MigrationStep>> steps(Deadline deadline) override {
    if (auto opened = open(deadline); !opened) return opened.error();
    const auto applied = applied_steps(connection_);
    if (!applied) return applied.error();
    std::vector<MigrationStep> steps;
    for (const auto& migration : statements::migrations) {
      steps.push_back({migration.number, std::string(migration.name), text_of(migration.up),
                       text_of(migration.down), applied->contains(migration.number)});
    }
    return steps;
  }

  Result<std::vector<int>> up(std::optional<int> target, Deadline deadline) override {
    if (auto checked = check_target(target); !checked) return checked.error();
    return alone(deadline, [&]() -> Result<std::vector<int>> {
      std::vector<int> done;
      for (const auto& migration : statements::migrations) {
        if (target && migration.number > *target) break;
        const auto applied = apply(migration, target);
        if (!applied) return applied.error();
        if (*applied) done.push_back(migration.number);
      }
      return done;
    });
  }

  Result<std::vector<int>> down(int target, bool even_with_rows, Deadline deadline) override {
    if (auto checked = check_target(target); !checked) return checked.error();
    return alone(deadline, [&]() -> Result<std::vector<int>> {
      std::vector<int> done;
      for (auto step = std::rbegin(statements::migrations);
           step != std::rend(statements::migrations) && step->number > target; ++step) {
        const auto taken = take_back(*step, even_with_rows);
        if (!taken) return taken.error();
        if (*taken) done.push_back(step->number);
      }
      return done;
    });
  }

 private:
  Result<void> open(Deadline deadline) {
    if (auto opened = connection_.ready(deadline); !opened) return opened;
    if (connection_.mysql()) return {};
    auto row = connection_.query(statements::schema_galera);
    galera_ = row.next();
    return row.result();
  }

  [[nodiscard]] std::string text_of(std::string_view sql) const {
    const auto& options = connection_.options();
    const auto own = connection_.mysql() ? for_mysql(sql, options.names.prefix) : std::string(sql);
    const auto text = with_partitions(substitute_names(own, options.names), options.partitions);
    return galera_ ? without_sequence_cache(text) : text;
  }

  /// Runs `body` while no other migration of this database runs.
  template <class Body>
  Result<std::vector<int>> alone(Deadline deadline, Body body) {
    if (auto opened = open(deadline); !opened) return opened.error();
    {
      auto lock = connection_.query(statements::schema_lock);
      lock.bind(":seconds", std::max<std::int64_t>(deadline.remaining().count() / 1000, 0));
      const bool locked = lock.next() && lock.integer(0) == 1;
      if (auto asked = lock.result(); !asked) return asked.error();
      if (!locked) {
        return migration_failed(
            ErrorCode::busy, Disposition::retry,
            "another migration of this database is running. Try again when it is done.");
      }
    }
    auto result = body();
    // A session that is gone has given the lock back by that.
    auto unlock = connection_.query(statements::schema_unlock);
    if (auto unlocked = unlock.run(); !unlocked && result) return unlocked.error();
    return result;
  }

  Result<void> run_script(std::string_view sql, const std::string& doing) {
    for (const auto& statement : statements_of(text_of(sql))) {
      auto done = connection_.run_text(statement, doing);
      if (!done && !(connection_.mysql() && was_executed_before(statement, done.error())))
        return done;
    }
    return {};
  }

  /// False when the step was there already: somebody else may have been first.
  Result<bool> apply(const Migration& migration, std::optional<int> target) {
    const auto applied = applied_steps(connection_);
    if (!applied) return applied.error();
    if (auto checked = check_not_newer(*applied); !checked) return checked.error();
    if (applied->contains(migration.number)) return false;
    const auto objects = find_objects(connection_);
    if (!objects) return objects.error();
    if (auto free = objects->check_names(*applied, target, "mariadb"); !free) return free.error();

    if (auto made = connection_.query(statements::schema_create).run(); !made) return made.error();
    const auto doing = fmt::format("migration {} up", migration.number);
    const auto script = objects->up_script(migration.number, migration.up);
    if (auto run = run_script(script, doing); !run) return run.error();
    auto record = connection_.query(statements::schema_insert);
    record.bind(":number", std::int64_t{migration.number}).bind(":name", migration.name);
    if (auto done = record.run(); !done) return done.error();
    return true;
  }

  /// False when the step was not there.
  Result<bool> take_back(const Migration& migration, bool even_with_rows) {
    const auto applied = applied_steps(connection_);
    if (!applied) return applied.error();
    if (auto checked = check_not_newer(*applied); !checked) return checked.error();
    if (!applied->contains(migration.number)) return false;
    if (!even_with_rows) {
      if (auto checked = check_nothing_open(); !checked) return checked.error();
      if (auto checked = check_own_rows(migration.number); !checked) return checked.error();
    }

    const auto doing = fmt::format("migration {} down", migration.number);
    const auto objects = find_objects(connection_);
    if (!objects) return objects.error();
    if (auto run = run_script(objects->down_script(migration.down), doing); !run)
      return run.error();
    auto record = connection_.query(applied->size() == 1 ? statements::schema_drop
                                                         : statements::schema_delete);
    if (applied->size() > 1) record.bind(":number", std::int64_t{migration.number});
    if (auto done = record.run(); !done) return done.error();
    return true;
  }

  // What a migration that was killed midway has removed already, it cannot lose.
  static Result<void> unless_table_is_gone(Result<void> read) {
    if (!read && read.error().native_code == "1146") return {};
    return read;
  }

  Result<void> check_own_rows(int migration) {
    const auto check = [&](const RowsAtRisk& rows, const auto& statement) -> Result<void> {
      if (rows.migration != migration) return {};
      auto count = connection_.query(statement);
      return count.next() ? rows.check_none(count.integer(0), "mariadb")
                          : unless_table_is_gone(count.result());
    };
    if (auto none = check(stored_messages, statements::schema_messages_at_risk); !none) return none;
    return check(unfinished_sagas, statements::schema_sagas_at_risk);
  }

  Result<void> check_nothing_open() {
    auto counts = connection_.query(statements::schema_rows_at_risk);
    if (!counts.next()) return unless_table_is_gone(counts.result());
    const auto events = counts.integer(0);
    const auto deliveries = counts.integer(1);
    if (events == 0 && deliveries == 0) return {};
    return migration_failed(
        ErrorCode::conflict, Disposition::reject,
        fmt::format("{} events have not left and {} deliveries are open; they would be "
                    "lost. Let the relay finish, or ask for it even with rows.",
                    events, deliveries));
  }

  MariadbConnection connection_;
  bool galera_ = false;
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
  if (mysql) {
    const auto objects = find_objects(connection);
    if (!objects) return objects.error();
    with_view = with_view && !objects->view_name_is_taken();
  }
  for (const auto& step : statements::migrations) {
    auto up = with_view ? std::string(step.up) : store::without_outbox_view(step.up);
    if (mysql) up = for_mysql(up, options.names.prefix);
    const auto script = store::with_bookkeeping(step.number, step.name, for_other_tools(up, mysql),
                                                statements::schema_create);
    scripts.steps.push_back(
        {step.number, std::string(step.name),
         with_partitions(store::substitute_names(script, options.names), options.partitions)});
  }
  return scripts;
}

std::unique_ptr<Migrator> make_mariadb_migrator(MariadbOptions options) {
  return std::make_unique<store::mariadb::MariadbMigrator>(std::move(options));
}

}  // namespace postrider
