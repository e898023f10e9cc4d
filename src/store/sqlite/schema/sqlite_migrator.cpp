#include <utility>

#include <postrider/store/sqlite.hpp>

#include "store/common/sql_names.hpp"
#include "store/sql/migrator.hpp"
#include "store/sqlite/connection/sqlite_connection.hpp"
#include "store_sqlite_sql.hpp"

namespace postrider {
namespace store::sqlite {
namespace {

/// The shell and several drivers refuse to edit SQLite's table of tables, so scripts for other
/// tools leave that out.
std::string without_schema_edits(std::string_view sql) {
  constexpr std::string_view last = "PRAGMA writable_schema = RESET;\n";
  std::string script(sql);
  if (const auto begin = script.find("PRAGMA writable_schema = ON;"); begin != std::string::npos)
    script.erase(begin, script.find(last) + last.size() - begin);
  return script;
}

/// Each step is one transaction.
class SqliteMigrator final : public SqlMigrator {
 public:
  explicit SqliteMigrator(const SqliteOptions& options)
      : SqlMigrator(&writer_),
        reader_(without_create(options), Access::read_only),
        writer_(options, Access::read_write) {}

 private:
  Result<AppliedSteps> read_steps(Deadline deadline) override {
    return reader_.read(deadline, [&] { return applied_steps(reader_); });
  }
  std::string render(std::string_view sql) const override {
    return substitute_names(sql, writer_.names());
  }
  /// A copy of the file alone then has the schema. Another program's open transaction may prevent
  /// that, but a file in use must not be copied anyway.
  Result<void> around_all(Deadline deadline, const Work& work) override {
    if (auto done = work(); !done) return done;
    if (auto opened = writer_.ready(deadline); !opened) return opened;
    return writer_.run_script("PRAGMA wal_checkpoint(PASSIVE);", "write the log into the file");
  }
  Result<void> around_step(Deadline deadline, const Work& work) override {
    return writer_.write(deadline, work);
  }
  Result<void> run_script(std::string_view sql, const std::string& doing) override {
    return writer_.run_script(sql, doing);
  }

  Result<void> prepare_up() override {
    if (auto checked = check_encoding(); !checked) return checked;
    return writer_.named("schema_create").run();
  }

  Result<void> run_up(const Migration& step, const SchemaObjects& objects,
                      const std::string& doing) override {
    auto script = objects.up_script(step.number, step.up);
    if (objects.has_objects_of(step.number)) {  // Only its record and its rows may be missing.
      script = inserts_of(script);
      if (!script.empty()) script.insert(std::string_view("INSERT").size(), " OR IGNORE");
    }
    return run_script(script, doing);
  }

  /// A UTF-16 database would convert text on every write and read, payloads included.
  Result<void> check_encoding() {
    auto encoding = writer_.query("PRAGMA encoding");
    if (!encoding.next() || encoding.text(0) == "UTF-8") return encoding.result();
    return writer_.error(
        ErrorCode::unsupported, Disposition::stop,
        "the database stores text as UTF-16, which does not keep every payload as it is. "
        "Use a database with PRAGMA encoding = 'UTF-8'.");
  }

  SqliteConnection reader_;
  SqliteConnection writer_;
};

}  // namespace
}  // namespace store::sqlite

Result<MigrationScripts> sqlite_migration_scripts(const SqliteOptions& options, bool with_view,
                                                  Deadline deadline) {
  using namespace store::sqlite;
  if (auto valid = validate(options.names, store::SchemaSupport::none); !valid)
    return valid.error();
  SqliteConnection reader(without_create(options), Access::read_only);
  const auto found = reader.read(deadline, [&] { return store::find_objects(reader); });
  const auto objects =
      found ? *found : store::SchemaObjects(reader.migrations(), options.names.prefix);
  if (objects.view_name_is_taken()) with_view = false;
  const auto render = [&](std::string_view text) {
    return store::substitute_names(text, options.names);
  };
  return MigrationScripts{
      store::scripts_of(reader.migrations(), with_view, sql::store_sqlite::schema_create, render,
                        without_schema_edits),
      "", render(store::removal_script(objects, reader.dialect(), with_view))};
}

std::unique_ptr<Migrator> make_sqlite_migrator(SqliteOptions options) {
  return std::make_unique<store::sqlite::SqliteMigrator>(options);
}

}  // namespace postrider
