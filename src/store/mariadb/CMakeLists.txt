postrider_library(store_mariadb
  SOURCES
    mariadb_borrowed.hpp mariadb_borrowed.cpp
    mariadb_claim.hpp mariadb_claim.cpp
    mariadb_connection.hpp mariadb_connection.cpp
    mariadb_doctor.cpp
    mariadb_due.hpp mariadb_due.cpp
    mariadb_errors.hpp mariadb_errors.cpp
    mariadb_factories.cpp
    mariadb_lease.hpp mariadb_lease.cpp
    mariadb_migrator.cpp
    mariadb_open_rows.hpp mariadb_open_rows.cpp
    mariadb_outbox.cpp
    mariadb_plugins.hpp mariadb_plugins.cpp
    mariadb_query.hpp mariadb_query.cpp
    mariadb_read_mark.hpp mariadb_read_mark.cpp
    mariadb_roster.cpp
    mariadb_rows.hpp
    mariadb_schema.cpp
    mariadb_script.hpp mariadb_script.cpp
    mariadb_settle.hpp mariadb_settle.cpp
    mariadb_store.cpp
    mariadb_sweep.hpp mariadb_sweep.cpp
    mariadb_transaction.cpp
    mariadb_url.hpp mariadb_url.cpp
    mysql_script.hpp mysql_script.cpp
  DEPENDS base values store_common store_sql
  PRIVATE_DEPENDS postrider_dep_libmariadb postrider_dep_fmt)

postrider_embed_sql(store_mariadb
  FILES
    sql/deliveries.sql
    sql/doctor.sql
    sql/events.sql
    sql/heads.sql
    sql/inbox.sql
    sql/job_sessions.sql
    sql/keys.sql
    sql/lines.sql
    sql/partitions.sql
    sql/roster.sql
    sql/schema.sql
    sql/sweep.sql)
postrider_embed_migrations(store_mariadb DIR migrations)

# From step 013 on, MySQL has files of its own, with the same names as MariaDB's.
postrider_embed_mysql_migrations(store_mariadb DIR mysql_migrations FROM 013)
