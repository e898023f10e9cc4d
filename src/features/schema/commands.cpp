#include "features/schema/commands.hpp"

#include "cli/command.hpp"

namespace postrider::cli {
namespace {

using admin::Role;

void add_migrate(Command app) {
  auto migrate = app.command("migrate", "Create the database tables, or upgrade them",
                             "  postrider migrate\n"
                             "  postrider migrate --status\n"
                             "  postrider migrate --print > postrider.sql\n"
                             "  postrider migrate --write db/migration --from-step 5\n"
                             "  postrider migrate --adopt outbox --dry-run\n"
                             "  postrider migrate --adopt outbox --map type=kind\n"
                             "  postrider migrate --adopt outbox --map header.tenant=tenant_id\n"
                             "  postrider migrate --down-to 0\n");
  migrate.runs(run_migrate)
      .post("/api/v1/migrate", Role::administer, {"status", "print"}, run_migrate_for_api);
  auto& chosen = app.flags<MigrateOptions>();
  auto print = migrate.flag("--print", chosen.print, "Print the SQL instead of running it");
  auto status =
      migrate.flag("--status", chosen.status, "List the migrations and show which are applied");
  auto down = migrate.number("--down-to", chosen.down_to, {0, 999},
                             "Roll back the migrations after number N; 0 removes all tables");
  migrate
      .flag("--even-with-rows", chosen.even_with_rows, "Do not ask before a rollback deletes data")
      .needs(down);
  migrate
      .flag("--second-set", chosen.second_set,
            "Create the tables even if another schema or prefix has them")
      .excludes({print, status, down});
  print.excludes(status);
  status.excludes(down);
  auto adopt = migrate.option("--adopt", "TABLE", chosen.adopt,
                              "Also relay the rows of an existing outbox table");
  adopt.excludes(status).excludes(down);
  auto with_rows = migrate
                       .flag("--with-rows", chosen.with_rows,
                             "With --adopt, send the table's existing rows even with a trigger, or "
                             "if they were left alone before")
                       .needs(adopt);
  auto since = migrate
                   .option("--since", "TIME", chosen.since,
                           "With --adopt, send only the existing rows that were written since this "
                           "time, or this long ago")
                   .needs(adopt);
  migrate
      .flag("--without-rows", chosen.without_rows,
            "With --adopt, leave the table's existing unsent rows alone")
      .needs(adopt)
      .excludes({with_rows, since});
  migrate
      .option("--map", "FIELD=COLUMN", chosen.map,
              "With --adopt, map a field to a COLUMN, header:NAME or const:TEXT, as in type=kind")
      .needs(adopt);
  migrate
      .flag("--delete-rows", chosen.delete_rows,
            "With --adopt, make the relay delete each row that it has processed")
      .needs(adopt);
  migrate
      .option("--renamed-from", "TABLE", chosen.renamed_from,
              "With --adopt, continue the adoption of a table that had this name")
      .needs(adopt);
  migrate
      .flag("--dry-run", chosen.dry_run,
            "With --adopt, show the next event and the number of rows, and change nothing")
      .needs(adopt)
      .excludes(print);
  migrate.flag("--yes", chosen.yes,
               "With --down-to, do not ask; with --adopt, go on in spite of warnings");
  auto grants = migrate
                    .flag("--grants", chosen.grants,
                          "Also create database roles, each with only the privileges it needs")
                    .excludes({status, down, adopt});
  auto write =
      migrate
          .option("--write", "PATH", chosen.write,
                  "Write one SQL file per migration to this directory instead of running them")
          .excludes({print, status, down, adopt, grants});
  for (auto option :
       {migrate.number("--from-step", chosen.from_step, {1, 999},
                       "First migration to print or write [default: 1]"),
        migrate.number("--to-step", chosen.to_step, {1, 999},
                       "Last migration to apply, print or write [default: the latest]")})
    option.excludes({adopt, grants, status, down});
  migrate
      .flag(
          "--without-view", chosen.without_view,
          "With --print or --write, omit the view `outbox`, in case you have a table of that name")
      .excludes({adopt, grants});
  migrate.option("--release", "TABLE", chosen.release, "Stop relaying an adopted table")
      .excludes({status, down, adopt, grants, write});
  migrate.add_operator(chosen.reason, chosen.operator_name);
  migrate.add_format(chosen.json);
  migrate.add_database();
}

void add_source_commands(Command app) {
  auto& chosen = app.flags<SourceCommandOptions>();
  auto source = app.command("source", "Set up PostgreSQL for WAL mode or LISTEN/NOTIFY",
                            "  postrider source create wal\n");
  auto create = source.command(
      "create", "Create an event source's database objects, or replace lost ones",
      "  postrider source create wal       create a publication and a replication slot\n"
      "  postrider source create notify    create a trigger on outbox_events\n");
  create.runs(run_source_create);
  auto drop =
      source.command("drop", "Drop the database objects of an event source that is no longer used",
                     "  postrider source drop wal\n");
  drop.runs(run_source_drop);
  for (auto verb : {create, drop}) {
    verb.choice("name", "wal|notify", chosen.name, "The event source").required();
    verb.add_operator(chosen.reason, chosen.operator_name);
    verb.add_format(chosen.json);
    verb.add_database();
  }

  auto mode =
      app.command("insert-mode", "Show or change how PostgreSQL assigns sequence numbers to events",
                  "  postrider insert-mode           show the current mode\n"
                  "  postrider insert-mode direct    use no trigger; ordering then depends on "
                  "your own locks\n");
  mode.runs(run_insert_mode);
  mode.choice("mode", "trigger|direct", chosen.name, "The mode to switch to");
  mode.add_operator(chosen.reason, chosen.operator_name);
  mode.add_format(chosen.json);
  mode.add_database();
}

void declare_schema_commands(Command program) {
  add_migrate(program);
  add_source_commands(program);
}

}  // namespace

Feature schema_feature() {
  return {.name = "schema", .declare_commands = declare_schema_commands};
}

}  // namespace postrider::cli
