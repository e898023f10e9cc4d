#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <postrider/saga/store.hpp>

#include "base/mutex.hpp"
#include "cli/api_call.hpp"
#include "cli/every_store.hpp"
#include "cli/identity_holder.hpp"
#include "cli/json_text.hpp"
#include "cli/table.hpp"
#include "config/stores.hpp"
#include "features/access/api_roles.hpp"
#include "features/access/grants.hpp"
#include "features/adoption/adopt.hpp"
#include "features/schema/commands.hpp"
#include "features/schema/giving_way.hpp"
#include "features/schema/order_trigger.hpp"
#include "runtime/integrity/losses.hpp"
#include "runtime/routes/route_registration.hpp"
#include "store/common/usable_schema.hpp"
#include "tables/tables.hpp"

namespace postrider::cli {
namespace {

// What follows the steps may have to wait for the steps of another migrator.
constexpr auto bookkeeping_timeout = std::chrono::minutes(10);

using Steps = std::vector<MigrationStep>;

std::string named(const Steps& steps, int number) {
  const auto step = std::find_if(steps.begin(), steps.end(),
                                 [&](const auto& each) { return each.number == number; });
  return fmt::format("{:03} {}", number, step == steps.end() ? "" : step->name);
}

std::string file_content(const MigrationScript& step) {
  return fmt::format("-- {:03} {}\n{}\n", step.number, step.name, step.sql);
}

/// `pattern` is a path with {number} and perhaps {name}, or a folder for files with Flyway's names.
std::filesystem::path file_path(std::string pattern, const MigrationScript& step) {
  if (pattern.find("{number}") == std::string::npos) {
    pattern = (std::filesystem::path(pattern) / "V{number}__postrider_{name}.sql").string();
  }
  for (const auto& [word, value] :
       {std::pair("{number}", fmt::format("{:03}", step.number)), std::pair("{name}", step.name)}) {
    for (auto at = pattern.find(word); at != std::string::npos; at = pattern.find(word))
      pattern.replace(at, std::string_view(word).size(), value);
  }
  return pattern;
}

// An existing file is never changed, because migration tools verify its checksum.
CommandResult write_files(const std::string& pattern, const std::vector<MigrationScript>& steps,
                          Console& console) {
  for (const auto& step : steps) {
    const auto path = file_path(pattern, step);
    std::error_code ignored;  // Writing the file reports what goes wrong.
    if (std::filesystem::exists(path, ignored)) {
      console.print(fmt::format("kept {}\n", path.string()));
      continue;
    }
    std::filesystem::create_directories(path.parent_path(), ignored);
    std::ofstream file(path, std::ios::binary);
    file << file_content(step);
    file.close();
    if (!file) {
      std::filesystem::remove(path, ignored);
      return Failure(ExitCode::io, path.string() + " cannot be written. Check its directory.");
    }
    console.print(fmt::format("wrote {}\n", path.string()));
  }
  return ExitCode::ok;
}

/// --print and --write.
CommandResult export_sql(const MigrateOptions& options, const Session& session, Console& console) {
  auto scripts =
      POSTRIDER_TRY(session.backend().migration_scripts(!options.without_view, session.deadline()));
  if (!scripts.assumption.empty()) {
    console.note(
        fmt::format("postrider: note: {} See --schema and --without-view.\n", scripts.assumption));
  }
  if (options.down_to) {
    console.print("-- Removes Postrider's tables, with all their data.\n" + scripts.removal);
    return ExitCode::ok;
  }
  auto& steps = scripts.steps;
  const int newest = steps.back().number;
  const int first = options.from_step.value_or(1);
  const int last = options.to_step.value_or(newest);
  if (first > last || last > newest) {
    return Failure(ExitCode::usage,
                   fmt::format("there are no migrations {} to {}. Specify a range within 1 to {}.",
                               first, last, newest));
  }
  std::erase_if(steps, [&](const auto& step) { return step.number < first || step.number > last; });
  if (options.write) return write_files(*options.write, steps, console);
  for (const auto& step : steps)
    console.print(file_content(step));
  return ExitCode::ok;
}

void print_status(const Steps& steps, Console& console) {
  Table table({{"step", true}, {"name"}, {"applied"}});
  for (const auto& step : steps) {
    table.add({{fmt::format("{:03}", step.number)},
               {step.name},
               {step.applied ? "yes" : "no", step.applied ? Style::green : Style::yellow}});
  }
  console.print(table.text(console));
}

int schema_of(const Steps& steps) {
  int schema = 0;
  for (const auto& step : steps)
    schema = step.applied ? step.number : schema;
  return schema;
}

/// Returns the steps that differ, in the order in which they ran.
std::vector<int> steps_between(const Steps& before, const Steps& after) {
  std::vector<int> numbers;
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (before[i].applied != after[i].applied) numbers.push_back(before[i].number);
  }
  if (schema_of(after) < schema_of(before)) std::ranges::reverse(numbers);
  return numbers;
}

/// Schema 0 has no audit log, and the admin API writes a record of its own.
Result<void> record_migration(const Call<MigrateOptions>& options, const Session& session, int from,
                              int to) {
  if (to == 0 || !options.api_caller.empty()) return {};
  const Operator who{operator_name(options.flags.operator_name), options.flags.reason};
  return transact(
      *session.backend().database(), Deadline::after(bookkeeping_timeout), [&](Tables& tables) {
        return tables.audit(who, "migrate", "schema", fmt::format("from {} to {}", from, to));
      });
}

/// Migrates up, or down with --down-to, and returns whether a step has run. The steps that have run
/// are printed and recorded even if a later one fails.
Result<bool> run_steps(const Call<MigrateOptions>& options, const Session& session,
                       Migrator& migrator, const Steps& before, Console& console) {
  const auto& chosen = options.flags;
  std::vector<int> numbers;
  bool interrupted = false;
  const auto done = giving_way(console, [&]() -> Result<void> {
    const auto deadline = Deadline::after(store::max_schema_change_time);
    auto ran = chosen.down_to ? migrator.down(*chosen.down_to, chosen.even_with_rows, deadline)
                              : migrator.up(chosen.to_step, deadline);
    interrupted = interrupted || !ran;
    if (!ran) return ran.error();
    numbers = std::move(ran).value();
    return {};
  });
  if (!interrupted && numbers.empty()) return false;
  const auto after = migrator.steps(session.deadline());
  if (!after) return done ? after.error() : done.error();
  if (interrupted) numbers = steps_between(before, *after);
  if (chosen.down_to == 0) {
    if (done) console.print("Removed Postrider's tables.\n");
  } else if (schema_of(before) > 0 || !after->back().applied) {  // A new database needs no list.
    for (const int number : numbers)
      console.print((chosen.down_to ? "rolled back " : "applied ") + named(before, number) + "\n");
  }
  const auto recorded =
      numbers.empty() ? Result<void>()
                      : record_migration(options, session, schema_of(before), schema_of(*after));
  if (!done) return done.error();
  if (!recorded) return recorded.error();
  return !numbers.empty();
}

/// Returns whether the operator agrees. Without a terminal, the refusal has the code of a conflict,
/// as the migrator's own has.
CliResult<bool> ask_before_deleting(int target, const std::vector<std::string>& data,
                                    Console& console) {
  auto text = target == 0 ? std::string(
                                "this removes all of Postrider's tables, with the audit "
                                "log and all idempotency keys and receipts.")
                          : fmt::format("going back to schema {} deletes data.", target);
  if (!data.empty()) text += fmt::format(" These would be lost:\n  {}", fmt::join(data, "\n  "));
  console.note(fmt::format("postrider: warning: {}\n", text));
  const auto answer = console.confirm(target == 0 ? "Remove the tables?" : "Roll back?");
  if (!answer) {
    return Failure(ExitCode::temporary,
                   "nothing was changed. To confirm without a terminal, add --yes.");
  }
  if (!*answer) console.note("Nothing was changed.\n");
  return *answer;
}

CommandResult migrate_down(Call<MigrateOptions> options, const Session& session, Migrator& migrator,
                           const Steps& steps, Console& console) {
  auto& chosen = options.flags;
  const int target = chosen.down_to.value_or(0);
  chosen.even_with_rows = chosen.even_with_rows || chosen.yes;
  if (!chosen.even_with_rows && schema_of(steps) > target) {
    const auto data =
        POSTRIDER_TRY(migrator.data_at_risk(target, Deadline::after(bookkeeping_timeout)));
    if (target == 0 || !data.empty()) {
      const bool agreed = POSTRIDER_TRY(ask_before_deleting(target, data, console));
      if (!agreed) return ExitCode::ok;
      chosen.even_with_rows = true;
    }
  }
  const auto undone = POSTRIDER_TRY(run_steps(options, session, migrator, steps, console));
  if (!undone) console.print("Nothing to roll back.\n");
  return ExitCode::ok;
}

/// The migrations reserve half of each page for the row mark, which other marks do not need.
Result<void> pack_event_pages(const Session& session) {
  constexpr std::string_view pack = R"(DO $$
BEGIN
  IF (
    SELECT 'fillfactor=48' = ANY (reloptions) FROM pg_catalog.pg_class
    WHERE oid = CAST('{schema}{prefix}outbox_events' AS regclass)) THEN
    ALTER TABLE {schema}{prefix}outbox_events SET (fillfactor = 100);
  END IF;
END
$$)";
  return session.backend().database()->transact(
      Deadline::after(bookkeeping_timeout),
      [&](const SagaTransaction& transaction) -> Result<void> {
        Tables tables(transaction.session());
        if (tables.dialect() != SqlDialect::postgres) return {};
        POSTRIDER_TRY(tables.run({"events_pack_pages", pack, {}, {}}));
        return {};
      });
}

/// Refuses a first migration whose configuration seems to omit the names of existing tables.
Result<void> check_no_unnamed_second_set(const Session& session) {
  if (!session.settings().names.schema.empty()) return {};
  auto checked = session.backend().store()->check_schema(session.deadline());
  if (checked || checked.error().native_code != store::tables_are_elsewhere) return {};
  auto tables = tables_of(session);
  if (tables.dialect() == SqlDialect::postgres) {
    const auto chosen = POSTRIDER_TRY(tables.first<std::int64_t>("search_path_is_chosen"));
    if (chosen == 1) return {};
  }
  auto refusal = checked.error();
  refusal.message += " To confirm that you want a new, empty store, add --second-set.";
  return refusal;
}

void warn_of_table_rebuild(const Session& session, const Steps& steps, Console& console) {
  constexpr int rebuilding_step = 22;
  if (schema_of(steps) == 0 || schema_of(steps) >= rebuilding_step) return;
  auto tables = tables_of(session);
  if (tables.dialect() != SqlDialect::mariadb) return;
  const auto in_use = tables.first<std::int64_t>("deliveries_on_mariadb_exist");
  if (!in_use || !*in_use) return;
  console.note(
      "postrider: warning: on MariaDB, step 022 rebuilds the table of deliveries and jobs. Until "
      "it "
      "ends, transactions that enqueue jobs wait, and the server can abort them with a deadlock "
      "error. Pause them, "
      "or make sure that your application repeats them.\n");
}

integrity::Losses schema_faults_of(const Session& session) {
  auto tables = tables_of(session);
  auto faults = integrity::find_schema_faults(tables);
  return faults ? *std::move(faults) : integrity::Losses();  // The migration reports the error.
}

/// Prints and records which of the faults `before` the migration are gone.
Result<void> report_repairs(const Call<MigrateOptions>& options, const Session& session,
                            const integrity::Losses& before, Console& console) {
  if (before.empty()) return {};
  const auto remaining = schema_faults_of(session);
  const Operator who{operator_name(options.flags.operator_name), options.flags.reason};
  for (const auto& fault : before) {
    if (std::ranges::count(remaining, fault.code, &integrity::Loss::code) > 0) {
      console.note(fmt::format("postrider: warning: {} {}\n", harmless(fault.what), fault.fix));
      continue;
    }
    console.print(fmt::format("repaired: {}\n", harmless(fault.what)));
    POSTRIDER_TRY(transact(session, [&](Tables& tables) {
      return tables.audit(who, "repair", "schema", fault.what);
    }));
  }
  return {};
}

CommandResult migrate_up(const Call<MigrateOptions>& options, const Session& session,
                         Migrator& migrator, const Steps& steps, Console& console) {
  if (schema_of(steps) == 0 && !options.flags.second_set)
    POSTRIDER_TRY(check_no_unnamed_second_set(session));
  warn_of_table_rebuild(session, steps, console);
  const auto faults = schema_of(steps) > 0 ? schema_faults_of(session) : integrity::Losses();
  const auto applied = POSTRIDER_TRY(run_steps(options, session, migrator, steps, console));
  if (options.flags.to_step.value_or(steps.back().number) < steps.back().number)
    return ExitCode::ok;
  POSTRIDER_TRY(report_repairs(options, session, faults, console));
  const auto closed = POSTRIDER_TRY(maintenance::close_open_tables(session));
  for (const auto& role : closed)
    console.print(fmt::format("revoked: the privileges of {} on the tables\n", harmless(role)));
  const auto warning = POSTRIDER_TRY(maintenance::add_order_trigger(session));
  if (warning) {
    console.note(
        fmt::format("postrider: warning: {} {} {}\n", warning->what, warning->why, warning->fix));
  }
  if (applied && session.settings().read.mark != Mark::row)
    POSTRIDER_TRY(pack_event_pages(session));
  // A store that has just been created cannot be a copy.
  if (schema_of(steps) == 0 && !session.settings().store_name.empty())
    POSTRIDER_TRY(join_many_stores(session));
  const auto routes =
      POSTRIDER_TRY(runtime::register_routes(session, Deadline::after(bookkeeping_timeout)));
  if (schema_of(steps) > 0 && !routes.empty())
    console.note(fmt::format("registered routes: {}\n", fmt::join(routes, ", ")));
  console.print(
      !applied ? "The tables are up to date.\n"
               : "The tables are ready. Next: start your workers, or postrider relay for routes\n");
  return ExitCode::ok;
}

CommandResult grant_roles(const MigrateOptions& chosen, const Session& session, Console& console) {
  static Mutex one_store;  // Stores on one server would race to create the same roles.
  const MutexLock lock(one_store);
  const auto& settings = session.settings();
  auto database = session.backend().database();
  const auto plan = POSTRIDER_TRY(maintenance::plan_grants(
      *database, settings.names, settings.security.role_prefix, session.deadline()));
  if (chosen.print) {
    console.print(fmt::format("{};\n", fmt::join(plan.statements, ";\n")));
    return ExitCode::ok;
  }
  POSTRIDER_TRY(apply_grants(std::move(database), plan, session.deadline()));
  POSTRIDER_TRY(transact(session, [&](Tables& tables) {
    return tables.audit({operator_name(chosen.operator_name), chosen.reason}, "grant", "roles", "");
  }));
  console.print(fmt::format("The roles are ready. Grant them to your logins:\n  {}\n",
                            fmt::join(plan.roles, "\n  ")));
  return ExitCode::ok;
}

bool can_have_adoptions(const Steps& steps) {
  return std::ranges::any_of(
      steps, [&](const auto& step) { return step.name == "create_adoptions" && step.applied; });
}

/// Returns what is wrong with a combination of flags that the parser cannot check.
std::string_view misuse_of(const MigrateOptions& chosen, bool exports) {
  if (chosen.yes && !chosen.adopt && !chosen.down_to) return "--yes needs --adopt or --down-to.";
  if (!exports && (chosen.from_step || chosen.without_view))
    return "--from-step and --without-view need --print or --write.";
  if (exports && chosen.down_to.value_or(0) != 0)
    return "--print works only with --down-to 0. Run any other rollback without --print.";
  return {};
}

/// Returns whether the table's name has `{store}`.
bool put_store_into_adoption(AdoptOptions& chosen, const std::string& store) {
  if (store.empty()) return false;
  bool found = false;
  for (auto* const table : {&chosen.adopt, &chosen.release}) {
    if (*table) found |= config::put_store_name(**table, store);
  }
  for (auto& field : chosen.map)
    config::put_store_name(field, store);
  config::put_store_name(chosen.renamed_from, store);
  return found;
}

CommandResult migrate_store(const Call<MigrateOptions>& options, const Session& session,
                            Console& console) {
  auto chosen = options.flags;
  const bool has_own_table = put_store_into_adoption(chosen, session.settings().store_name);
  if (chosen.adopt && session.loaded().shares_database && !has_own_table) {
    return Failure(ExitCode::usage,
                   "the stores share a database, so they would all adopt the same table. Put "
                   "{store} into its name, as in tenant_{store}.events, or use --store NAME.");
  }
  const bool exports =
      chosen.write || (chosen.print && !chosen.adopt && !chosen.release && !chosen.grants);
  if (const auto misuse = misuse_of(chosen, exports); !misuse.empty())
    return Failure(ExitCode::usage, misuse);
  if (exports) return export_sql(chosen, session, console);
  const auto migrator = session.backend().migrator();
  const auto steps = POSTRIDER_TRY(migrator->steps(session.deadline()));

  if (options.flags.adopt) {
    return adopt_table(
        chosen, session, [&] { return migrate_up(options, session, *migrator, steps, console); },
        console);
  }
  if (chosen.release) return release_table(chosen, session, console);
  if (options.flags.grants) {
    if (!options.flags.print)
      POSTRIDER_TRY(migrate_up(options, session, *migrator, steps, console));
    return grant_roles(chosen, session, console);
  }
  if (options.flags.status) {
    print_status(steps, console);
    return ExitCode::ok;
  }
  if (chosen.down_to == 0 && can_have_adoptions(steps))
    POSTRIDER_TRY(check_nothing_adopted(session));
  if (options.flags.down_to) return migrate_down(options, session, *migrator, steps, console);
  return migrate_up(options, session, *migrator, steps, console);
}

CommandResult migrate_store_as_json(const Call<MigrateOptions>& options, const Session& session,
                                    Console& console) {
  std::string message;
  auto collecting = console.printing_to(message);
  const auto code = collecting.report(migrate_store(options, session, collecting));
  if (code == ExitCode::ok || !message.empty()) console.print(text_or_json(true, message, {}));
  return code;
}

}  // namespace

CommandResult run_migrate(const Call<MigrateOptions>& options, Console& console) {
  // A database file that we create is not for all users of the host.
  if (options.api_caller.empty()) ::umask(::umask(0) | S_IRWXO);
  const auto& chosen = options.flags;
  const auto work = std::bind_front(chosen.json ? migrate_store_as_json : migrate_store, options);
  // The SQL differs between stores, and one slip must not delete the data of them all.
  if (!chosen.print && !chosen.write && !chosen.even_with_rows && chosen.down_to != 0)
    return for_every_store(options.database, {.json = chosen.json, .keeps_session = true}, console,
                           work);
  Session session(options.database);
  POSTRIDER_TRY(session.load(Needs::store, console));
  POSTRIDER_TRY(session.open_loaded(Needs::store, console));
  POSTRIDER_TRY(about("store", check_chosen_store(session)));
  return work(session, console);
}

// Before a migration there may be no table for its record.
CommandResult run_migrate_for_api(const Call<MigrateOptions>& options, Console& console) {
  const auto code = POSTRIDER_TRY(run_migrate(options, console));
  if (code == ExitCode::ok && !options.flags.status && !options.flags.print)
    POSTRIDER_TRY(record_api_call("migrate", "schema", options, console));
  return code;
}

}  // namespace postrider::cli
