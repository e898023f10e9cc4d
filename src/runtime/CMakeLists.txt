# Everything that runs in the background for one database. `App` and the program's daemons are built
# on it. It has no signal handler, no console and no global state.
postrider_library(runtime
  OPTIMIZE -Og
  SUBJECTS
    session monitoring excerpts routes integrity retention housekeeping replay adoption
    receiver subscribers assembly stores problems
  DEPENDS base config core engine observe registry service store_adoption tables
  PRIVATE_DEPENDS saga store_common values postrider_dep_fmt postrider_dep_json Threads::Threads)

postrider_embed_sql(tables
  FILES
    excerpts/excerpts.sql
    housekeeping/housekeeping.sql
    integrity/comparisons.sql
    integrity/witnesses.sql
    monitoring/server_change.sql
    monitoring/service_failures.sql
    receiver/receiver_reports.sql
    replay/replay.sql
    retention/archive.sql
    retention/purger.sql
    routes/backfills.sql
    routes/registry.sql
    routes/route_places.sql
    routes/routes.sql
    session/privileges.sql
    stores/open_work.sql)
