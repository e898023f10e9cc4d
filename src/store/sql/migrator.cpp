#include "store/sql/migrator.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include <postrider/ids.hpp>

#include "base/try.hpp"
#include "store/common/step_record.hpp"
#include "store/sql/rows.hpp"
#include "store/sql/schema_repair.hpp"

namespace postrider::store {
namespace {

/// Data that is deleted with a step. A step without an entry loses none.
struct RowsAtRisk {
  int step;                    ///< which creates their table or column
  std::string_view statement;  ///< which counts them
  std::string_view rows;       ///< what they are
};

constexpr std::array rows_at_risk = {
    RowsAtRisk{1, "schema_events_at_risk", "unsent events"},
    RowsAtRisk{30, "schema_owed_at_risk", "events that are owed to routes"},
    RowsAtRisk{1, "schema_deliveries_at_risk", "open or failed deliveries and jobs"},
    RowsAtRisk{6, "schema_messages_at_risk", "stored messages of receivers"},
    RowsAtRisk{7, "schema_sagas_at_risk", "unfinished sagas"},
    RowsAtRisk{12, "schema_replays_at_risk", "unfinished replays"},
    RowsAtRisk{17, "schema_job_schedules_at_risk", "job schedules that were set at run time"},
    RowsAtRisk{2, "schema_keys_at_risk", "idempotency keys"},
    RowsAtRisk{3, "schema_receipts_at_risk", "receipts"},
    RowsAtRisk{7, "schema_answers_at_risk", "answers of saga participants"},
    RowsAtRisk{1, "schema_history_at_risk", "events and jobs, including finished ones"},
    RowsAtRisk{41, "schema_erasures_at_risk", "marks of erased events"},
    RowsAtRisk{41, "schema_horizons_at_risk", "records of purged receipts"}};

/// Without transactional DDL, a rollback that was killed may have dropped the table or the column
/// already. 1146 and 1054 are those errors in MariaDB and MySQL.
Result<void> unless_table_is_gone(Result<void> read) {
  if (!read && (read.error().native_code == "1146" || read.error().native_code == "1054"))
    return {};
  return read;
}

/// Looks at every step that is still to be rolled back, so that a refusal comes before the first.
Result<std::vector<std::string>> count_rows_at_risk(Connection& database,
                                                    const AppliedSteps& applied, int target) {
  std::vector<std::string> counts;
  for (const auto& risk : rows_at_risk) {
    if (risk.step <= target || !applied.contains(risk.step)) continue;
    auto count = database.named(risk.statement);
    if (count.next() && count.integer(0) > 0)
      counts.push_back(fmt::format("{}: {}", risk.rows, count.integer(0)));
    POSTRIDER_TRY(unless_table_is_gone(count.result()));
  }
  return counts;
}

// `source create` and `migrate --adopt` create these objects. A replication slot that outlived its
// table would retain WAL forever, and an adopted table's inserts would fail without outbox_events.
// The last function has a trigger on postrider_schema, which is dropped after all functions.
constexpr std::string_view postgres_removal = R"sql(DO $$
BEGIN
  IF to_regclass('{schema}{prefix}outbox_wal') IS NOT NULL THEN
    RAISE EXCEPTION 'WAL mode is set up: run `postrider source drop wal` first'
    USING ERRCODE = 'PR002';
  END IF;
END
$$;
DROP FUNCTION IF EXISTS {schema}{prefix}outbox_notify_relays() CASCADE;
DROP FUNCTION IF EXISTS {schema}{prefix}outbox_forward_text() CASCADE;
DROP FUNCTION IF EXISTS {schema}{prefix}outbox_forward_bytea() CASCADE;
DROP FUNCTION IF EXISTS {schema}{prefix}postrider_keep_step_order() CASCADE;
)sql";

constexpr int identity_step = 27;

/// Only a store that this version creates has its identity in its keys from the start. The first
/// step records that, so that neither an interruption nor a second migrator can change it.
Result<void> identify_store(Connection& database, bool is_new) {
  const auto random = system_random();
  const auto name =
      IdGenerator(system_clock(), *random).next().to_string() + (is_new ? " keys" : " tasks");
  return database.named("schema_identify").bind(":name", std::string_view(name)).run();
}

// The bodies of triggers name no database, but the server qualifies the table of a view.
constexpr std::string_view mariadb_relocation = R"sql(
CREATE OR REPLACE VIEW {prefix}outbox (id, event_type, payload, created_at, sent_at) AS
SELECT seq, type, payload, created_at, routed_at
FROM {prefix}outbox_events;
)sql";

// It follows the declaration of `former`. Replacing a function keeps its owner and its grants.
// Views, defaults and triggers refer to objects by oid, and need no repair.
constexpr std::string_view postgres_relocation = R"sql(
  own text := (parse_ident('{schema}outbox'))[1];
  old_prefix text := quote_ident(former) || '.';
  new_prefix text := quote_ident(own) || '.';
  is_beside_original boolean := EXISTS (
    SELECT FROM pg_tables WHERE schemaname = former AND tablename = '{prefix}outbox_events');
  definition text;
BEGIN
  FOR definition IN
    SELECT pg_get_functiondef(p.oid)
    FROM pg_proc AS p
    WHERE p.pronamespace = to_regnamespace(quote_ident(own))
      AND p.proname ~ '^{prefix}(outbox|inbox|saga|postrider)_'
      AND strpos(p.prosrc, '"' || former || '".') > 0
  LOOP
    EXECUTE replace(definition, '"' || former || '".', '{schema}');
  END LOOP;
  IF to_regclass('{schema}{prefix}outbox_adoptions') IS NULL THEN
    RETURN;
  END IF;
  UPDATE {schema}{prefix}outbox_adoptions
  SET table_name = new_prefix || substr(table_name, length(old_prefix) + 1)
  WHERE starts_with(table_name, old_prefix);
  UPDATE {schema}{prefix}outbox_adoption_skips
  SET table_name = new_prefix || substr(table_name, length(old_prefix) + 1)
  WHERE starts_with(table_name, old_prefix);
  -- While the original is in this database, the rows of tables outside of the copy belong to it.
  DELETE FROM {schema}{prefix}outbox_adoptions
  WHERE NOT starts_with(table_name, new_prefix)
    AND method <> 'trigger'
    AND is_beside_original;
  -- Deployments migrate unasked, which must not start the original's work here.
  IF is_beside_original AND EXISTS (
    SELECT FROM {schema}{prefix}postrider_schema WHERE name LIKE 'describe_identity %') THEN
    UPDATE {schema}{prefix}postrider_schema
    SET awaits_answer = 1
    WHERE number = 0 AND (
      EXISTS (SELECT FROM {schema}{prefix}outbox_unrouted)
      OR EXISTS (SELECT FROM {schema}{prefix}outbox_owed)
      OR EXISTS (SELECT FROM {schema}{prefix}outbox_deliveries WHERE finished_at IS NULL)
      OR EXISTS (SELECT FROM {schema}{prefix}saga_instances WHERE finished_at IS NULL)
      OR EXISTS (SELECT FROM {schema}{prefix}inbox_messages WHERE status = 'pending'));
  END IF;
  INSERT INTO {schema}{prefix}postrider_audit (at, who, action, object, reason, detail)
  VALUES (clock_timestamp(), current_user, 'relocate', own, '', 'was ' || former);
END
)sql";

/// After an error, the repairs look for themselves, and report what matters.
bool is_intact(Session& session) {
  auto row = session.named("schema_is_intact");
  return row.next() && row.integer(0) == 1;
}

/// Returns the script that replaces one former name of the schema, or an empty one.
Result<std::string> relocation_script(Session& session) {
  auto row = session.named("schema_former");
  const auto former = POSTRIDER_TRY(texts_of(row));
  if (former.at(0).empty()) return std::string();
  if (session.dialect() != Dialect::postgres) return std::string(mariadb_relocation);
  const std::vector<unsigned char> name(former[0].begin(), former[0].end());
  return fmt::format(
      "DO $$\nDECLARE\n  former text := convert_from(decode('{:02x}', 'hex'), 'UTF8');{}$$",
      fmt::join(name, ""), postgres_relocation);
}

}  // namespace

Result<std::vector<MigrationStep>> SqlMigrator::steps(Deadline deadline) {
  const auto applied = read_steps(deadline);
  if (!applied && applied.error().code != ErrorCode::not_found) return applied.error();
  std::vector<MigrationStep> all;
  for (const auto& step : database_->migrations()) {
    auto scripts = scripts_for(step);
    if (step.number == 1)
      scripts.down = removal_script({database_->migrations(), ""}, database_->dialect());
    all.push_back({step.number, std::string(step.name), render(scripts.up), render(scripts.down),
                   applied.ok() && applied->contains(step.number)});
  }
  return all;
}

Result<std::vector<int>> SqlMigrator::up(std::optional<int> target, Deadline deadline) {
  if (auto checked = check_target(target); !checked) return checked.error();
  std::vector<int> done;
  // Most deployments have nothing to do, which needs neither the lock nor a transaction per step.
  if (database_->dialect() != Dialect::sqlite) {
    const auto applied = read_steps(deadline);
    if (!applied) return applied.error();
    const auto is_recorded = [](const Migration& step, const auto& row) {
      return step.number == row.first;
    };
    const auto all = database_->migrations();
    const bool is_current =
        std::equal(all.begin(), all.end(), applied->begin(), applied->end(), is_recorded);
    if (is_current && is_intact(*database_)) return done;
    POSTRIDER_TRY(relocate(deadline));
    if (is_current) {
      POSTRIDER_TRY(repair(deadline));
      return done;
    }
  }
  const auto ran = around_all(deadline, [&]() -> Result<void> {
    std::optional<SchemaObjects> objects;
    for (const auto& step : database_->migrations()) {
      if (target && step.number > *target) break;
      auto applied = around_step(deadline, [&] { return apply(step, target, objects, done); });
      if (!applied) return applied;
    }
    return {};
  });
  if (!ran) return ran.error();
  // A store that has just been created has nothing to repair.
  const int newest = database_->migrations().back().number;
  if ((done.empty() || done.front() > 1) && target.value_or(newest) == newest)
    POSTRIDER_TRY(repair(deadline));
  return done;
}

Result<std::vector<std::string>> SqlMigrator::data_at_risk(int target, Deadline deadline) {
  POSTRIDER_TRY(check_rollback_target(target));
  const auto found = read_steps(deadline);
  if (!found && found.error().code != ErrorCode::not_found) return found.error();
  if (!found || found->empty()) return std::vector<std::string>();
  return database_->read(deadline, [&]() -> Result<std::vector<std::string>> {
    const auto applied = POSTRIDER_TRY(known_steps());
    return count_rows_at_risk(*database_, applied, target);
  });
}

Result<std::vector<int>> SqlMigrator::down(int target, bool even_with_rows, Deadline deadline) {
  POSTRIDER_TRY(check_rollback_target(target));
  if (database_->dialect() != Dialect::sqlite) {  // A script may call one of our functions.
    POSTRIDER_TRY(read_steps(deadline));
    POSTRIDER_TRY(relocate(deadline));
  }
  std::vector<int> done;
  const auto ran = around_all(deadline, [&]() -> Result<void> {
    if (target == 0)
      return around_step(deadline, [&] { return remove_everything(even_with_rows, done); });
    const auto all = database_->migrations();
    for (auto step = all.rbegin(); step != all.rend() && step->number > target; ++step) {
      auto undone =
          around_step(deadline, [&] { return roll_back(*step, target, even_with_rows, done); });
      if (!undone) return undone;
    }
    return {};
  });
  if (!ran) return ran.error();
  return done;
}

Result<void> SqlMigrator::relocate(Deadline deadline) {
  for (std::string last;;) {
    const auto script = POSTRIDER_TRY(relocation_script(*database_));
    if (script.empty() || script == last) return {};
    const auto run = [&] { return run_script(script, "repair of copied tables"); };
    POSTRIDER_TRY(around_all(deadline, [&] { return around_step(deadline, run); }));
    last = script;
  }
}

Result<void> SqlMigrator::repair(Deadline deadline) {
  const auto script =
      POSTRIDER_TRY(database_->read(deadline, [&] { return repair_script(*database_); }));
  if (script.empty()) return {};
  const auto run = [&] { return run_script(script, "repair of the tables"); };
  return around_all(deadline, [&] { return around_step(deadline, run); });
}

Result<void> SqlMigrator::check_target(std::optional<int> target) const {
  const int newest = database_->migrations().back().number;
  if (!target || (*target >= 0 && *target <= newest)) return {};
  return database_->error(ErrorCode::invalid_argument, Disposition::reject,
                          fmt::format("there is no schema {}. Give 0 to {}.", *target, newest));
}

Result<void> SqlMigrator::check_rollback_target(int target) const {
  POSTRIDER_TRY(check_target(target));
  int lowest = 0;
  for (const auto& step : database_->migrations())
    lowest = step.down.empty() ? step.number : lowest;
  if (target == 0 || target >= lowest) return {};
  return database_->error(
      ErrorCode::invalid_argument, Disposition::reject,
      fmt::format("this version rolls back no further than to schema {}. For schema {}, continue "
                  "with the previous release. To remove Postrider's tables, give 0.",
                  lowest, target));
}

/// Returns the applied steps, or an error if a newer build has added one: only it can undo that.
Result<AppliedSteps> SqlMigrator::known_steps() {
  auto applied = applied_steps(*database_);
  const int newest = database_->migrations().back().number;
  if (!applied || applied->empty() || applied->rbegin()->first <= newest) return applied;
  return database_->error(
      ErrorCode::schema_mismatch, Disposition::stop,
      fmt::format("the database is at schema {} and this build knows {}. Use the newer "
                  "Postrider's `postrider migrate`.",
                  applied->rbegin()->first, newest));
}

Result<void> SqlMigrator::apply(const Migration& step, std::optional<int> target,
                                std::optional<SchemaObjects>& objects, std::vector<int>& done) {
  if (auto prepared = prepare_up(); !prepared) return prepared;
  const auto applied = usable_steps(*database_);
  if (!applied) return applied.error();
  if (applied->contains(step.number)) return {};
  // A new store has only what this call has created, so nothing can be in the way.
  if (!objects || !objects->is_empty() || applied->size() != done.size()) {
    objects = POSTRIDER_TRY(find_objects(*database_));
    POSTRIDER_TRY(objects->check_names(*applied, target, database_->origin()));
  }
  if (step.number == identity_step) POSTRIDER_TRY(identify_store(*database_, false));

  const auto scripts = scripts_for(step);
  auto ran = run_up({step.number, step.name, scripts.up, scripts.down}, *objects,
                    fmt::format("migration {} up", step.number));
  if (!ran) return ran;
  if (step.number == 1 && target.value_or(database_->migrations().back().number) >= identity_step)
    POSTRIDER_TRY(identify_store(*database_, true));
  done.push_back(step.number);
  const auto row = record_of_step(step.number, step.name, step.up);
  auto record = database_->named("schema_insert");
  return record.bind(":number", std::int64_t{row.number})
      .bind(":name", std::string_view(row.name))
      .run();
}

Result<void> SqlMigrator::roll_back(const Migration& step, int target, bool even_with_rows,
                                    std::vector<int>& done) {
  const auto applied = known_steps();
  if (!applied) return applied.error();
  if (!applied->contains(step.number)) return {};
  if (!even_with_rows) POSTRIDER_TRY(check_nothing_lost(*applied, target));
  const auto objects = POSTRIDER_TRY(find_objects(*database_));
  POSTRIDER_TRY(run_script(objects.down_script(scripts_for(step).down),
                           fmt::format("migration {} down", step.number)));
  done.push_back(step.number);
  return database_->named("schema_delete").bind(":number", std::int64_t{step.number}).run();
}

Result<void> SqlMigrator::remove_everything(bool even_with_rows, std::vector<int>& done) {
  const auto applied = POSTRIDER_TRY(known_steps());
  if (applied.empty()) return {};
  if (!even_with_rows) POSTRIDER_TRY(check_nothing_lost(applied, 0));
  const auto objects = POSTRIDER_TRY(find_objects(*database_));
  // Without transactional DDL, an interrupted step may have left tables.
  const int last_step = applied.rbegin()->first + 1;
  POSTRIDER_TRY(run_script(removal_script(objects, database_->dialect(), true, last_step),
                           "removal of the tables"));
  for (auto step = applied.rbegin(); step != applied.rend(); ++step)
    done.push_back(step->first);
  return {};
}

Result<void> SqlMigrator::check_nothing_lost(const AppliedSteps& applied, int target) {
  const auto counts = POSTRIDER_TRY(count_rows_at_risk(*database_, applied, target));
  if (counts.empty()) return {};
  return database_->error(
      ErrorCode::conflict, Disposition::reject,
      fmt::format("data would be lost ({}). To delete it, pass --even-with-rows.",
                  fmt::join(counts, "; ")));
}

std::string removal_script(const SchemaObjects& objects, Dialect dialect, bool with_view,
                           int last_step) {
  const bool is_postgres = dialect == Dialect::postgres;
  const auto drops = objects.drop_script(last_step, is_postgres);
  return fmt::format("{}{}DROP TABLE IF EXISTS {{schema}}{{prefix}}postrider_schema;\n",
                     is_postgres ? postgres_removal : "",
                     with_view ? drops : without_outbox_view(drops));
}

Result<SchemaObjects> find_objects(Connection& connection) {
  SchemaObjects objects(connection.migrations(), connection.names().prefix);
  auto rows = connection.named("schema_objects");
  rows.bind(":names", objects.names());
  while (rows.next())
    objects.add_existing(rows.text(0), rows.text(1), rows.text(2));
  if (auto read = rows.result(); !read) return read.error();
  return objects;
}

std::vector<MigrationScript> scripts_of(std::span<const Migration> steps, bool with_view,
                                        std::string_view create_bookkeeping, const Rewrite& render,
                                        const Rewrite& adapt) {
  std::vector<MigrationScript> scripts;
  for (const auto& step : steps) {
    auto up = with_view ? std::string(step.up) : without_outbox_view(step.up);
    if (adapt) up = adapt(up);
    const auto row = record_of_step(step.number, step.name, step.up);
    scripts.push_back({step.number, std::string(step.name),
                       render(with_bookkeeping(row.number, row.name, up, create_bookkeeping))});
  }
  return scripts;
}

}  // namespace postrider::store
