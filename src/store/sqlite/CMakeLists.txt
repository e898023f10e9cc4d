postrider_library(store_sqlite
  SOURCES
    sqlite_borrowed.cpp
    sqlite_commit_watch.hpp sqlite_commit_watch.cpp
    sqlite_connection.cpp
    sqlite_doctor.hpp sqlite_doctor.cpp
    sqlite_due.cpp
    sqlite_errors.cpp
    sqlite_factories.cpp
    sqlite_migrator.cpp
    sqlite_outbox.cpp
    sqlite_schema.cpp
    sqlite_settle.cpp
    sqlite_store.cpp
    sqlite_sweep.hpp sqlite_sweep.cpp
    sqlite_transaction.cpp
    sqlite_waker.cpp
  DEPENDS base values store_common store_sql
  PRIVATE_DEPENDS postrider_dep_sqlite3 postrider_dep_fmt Threads::Threads)

postrider_embed_sql(store_sqlite
  FILES
    sql/deliveries.sql
    sql/doctor.sql
    sql/events.sql
    sql/heads.sql
    sql/inbox.sql
    sql/keys.sql
    sql/lines.sql
    sql/partitions.sql
    sql/schema.sql
    sql/sweep.sql)
postrider_embed_migrations(store_sqlite DIR migrations)
