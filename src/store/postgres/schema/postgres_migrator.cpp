#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

#include <postrider/store/postgres.hpp>

#include "base/text.hpp"
#include "base/try.hpp"
#include "store/common/schema_change.hpp"
#include "store/common/sql_names.hpp"
#include "store/common/step_record.hpp"
#include "store/postgres/connection/postgres_session.hpp"
#include "store/sql/migrator.hpp"
#include "store_postgres_sql.hpp"

namespace postrider {
namespace store::postgres {
namespace {

namespace statements = sql::store_postgres;

constexpr std::string_view partitions_placeholder = "{partitions}";

std::string with_names(std::string_view sql, const SchemaNames& names, int partitions) {
  std::string text = substitute_names(sql, names);
  for (auto at = text.find(partitions_placeholder); at != std::string::npos;
       at = text.find(partitions_placeholder)) {
    text.replace(at, partitions_placeholder.size(), std::to_string(partitions));
  }
  return text;
}

/// Returns a statement that fails if an index of the steps up to `last` is invalid. A failed CREATE
/// INDEX CONCURRENTLY leaves such an index, which IF NOT EXISTS accepts and no query can use.
std::string invalid_index_check(std::span<const Migration> steps, int last) {
  constexpr std::string_view before_name = " INDEX IF NOT EXISTS ";
  std::string indexes;
  for (const auto& step : steps) {
    if (step.number > last) break;
    auto rest = step.up;
    for (take_until(rest, before_name); !rest.empty(); take_until(rest, before_name)) {
      indexes += fmt::format("{}\n    to_regclass('{{schema}}{}')", indexes.empty() ? "" : ",",
                             rest.substr(0, rest.find_first_of(" \n")));
    }
  }
  if (indexes.empty()) return "";
  return fmt::format(R"(
DO $$
DECLARE
  invalid text := min(indexrelid::regclass::text) FROM pg_index
  WHERE NOT indisvalid AND indexrelid IN ({});
BEGIN
  IF invalid IS NOT NULL THEN
    RAISE 'the index % is invalid. Run REINDEX INDEX CONCURRENTLY %', invalid, invalid
      USING ERRCODE = 'PR003';
  END IF;
END
$$;
)",
                     indexes);
}

/// Each step is one transaction.
class PostgresMigrator final : public SqlMigrator {
 public:
  explicit PostgresMigrator(PostgresOptions options)
      : SqlMigrator(&session_), session_(std::move(options), Use::schema) {}

 private:
  Result<AppliedSteps> read_steps(Deadline deadline) override {
    if (auto opened = session_.ready(deadline); !opened) return opened.error();
    return applied_steps(session_);
  }

  std::string render(std::string_view sql) const override {
    return with_names(sql, session_.names(), session_.partitions());
  }

  /// A second runner waits here for the first, for as long as its deadline lets it; the short wait
  /// for locks of tables begins behind that.
  Result<void> around_step(Deadline deadline, const Work& work) override {
    return session_.write(deadline, [&]() -> Result<void> {
      if (auto locked = session_.send({"schema_lock"}); !locked) return locked.error();
      Call limits{"session_limits"};
      limits.parameters.text(
          std::to_string(std::min(max_schema_lock_wait, deadline.remaining()).count() + 1));
      limits.parameters.text(std::to_string(deadline.remaining().count() + 1));
      if (auto set = session_.send(limits); !set) return set.error();
      return work();
    });
  }

  Result<void> run_script(std::string_view sql, const std::string& doing) override {
    return session_.run_script(render(sql), doing);
  }

  Result<void> prepare_up() override {
    if (auto made = make_namespace(); !made) return made;
    return session_.named("schema_create").run();
  }

  Result<void> run_up(const Migration& step, const SchemaObjects& objects,
                      const std::string& doing) override {
    if (!objects.has_objects_of(step.number)) {
      return run_script(objects.up_script(step.number, step.up) +
                            invalid_index_check(session_.migrations(), step.number),
                        doing);
    }
    // The objects exist, but a schema-only dump lacks the rows of the partitions.
    if (step.number != 1) return {};
    auto counted = session_.named("partitions_count");
    if (!counted.next() || counted.integer(0) > 0) return counted.result();
    return run_script(inserts_of(step.up), doing);
  }

  /// Asked first, as CREATE … IF NOT EXISTS wants the right to create even for doing nothing.
  Result<void> make_namespace() {
    const auto& schema = session_.native().options().names.schema;
    if (schema.empty()) return {};
    Call exists{"schema_namespace_exists"};
    exists.parameters.text(schema);
    const auto found = session_.send(exists);
    if (!found) return found.error();
    if (found->boolean(0, 0)) return {};
    return run_script(fmt::format("CREATE SCHEMA \"{}\"", schema), "CREATE SCHEMA");
  }

  PostgresSession session_;
};

}  // namespace
}  // namespace store::postgres

Result<MigrationScripts> postgres_migration_scripts(const PostgresOptions& options, bool with_view,
                                                    Deadline deadline) {
  using namespace store::postgres;
  auto names = options.names;
  if (auto valid = validate(names, store::SchemaSupport::optional); !valid) return valid.error();
  std::string preamble;
  if (!names.schema.empty()) {  // IF NOT EXISTS would need the privilege even to do nothing.
    preamble = fmt::format(
        "DO $$\nBEGIN\n  IF to_regnamespace('\"{0}\"') IS NULL THEN\n    CREATE SCHEMA \"{0}\";\n"
        "  END IF;\nEND\n$$;\n\n",
        names.schema);
  }
  preamble += statements::schema_create;

  MigrationScripts scripts;
  PostgresSession connection(options, Use::schema);
  store::SchemaObjects objects(connection.migrations(), names.prefix);
  if (connection.ready(deadline)) {
    names = connection.names();
    objects = POSTRIDER_TRY(store::find_objects(connection));
    if (objects.view_name_is_taken()) with_view = false;
  } else {
    if (names.schema.empty()) names.schema = "public";
    scripts.assumption = fmt::format(
        "the database could not be read, so the SQL is for the schema {}{}.", names.schema,
        with_view ? " and assumes that it has no table named " + names.prefix + "outbox" : "");
  }
  const auto render = [&](std::string_view text) {
    return with_names(text, names, options.partitions);
  };
  std::vector<store::Migration> steps(connection.migrations().begin(),
                                      connection.migrations().end());
  std::deque<std::string> texts;  // `steps` only refers to them.
  for (auto& step : steps) {
    // Migration tools have stored the checksums of the earlier scripts.
    if (step.number <= store::last_unversioned_step) continue;
    step.up = texts.emplace_back(std::string(step.up) + invalid_index_check(steps, step.number));
  }
  scripts.steps = store::scripts_of(steps, with_view, preamble, render);
  scripts.removal = render(store::removal_script(objects, connection.dialect(), with_view));
  return scripts;
}

std::unique_ptr<Migrator> make_postgres_migrator(PostgresOptions options) {
  return std::make_unique<store::postgres::PostgresMigrator>(std::move(options));
}

}  // namespace postrider
