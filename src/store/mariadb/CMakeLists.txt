postrider_library(store_mariadb
  SOURCES
    mariadb_borrowed.hpp mariadb_borrowed.cpp
    mariadb_claim.hpp mariadb_claim.cpp
    mariadb_connection.hpp mariadb_connection.cpp
    mariadb_dialect.hpp
    mariadb_doctor.cpp
    mariadb_due.hpp mariadb_due.cpp
    mariadb_errors.hpp mariadb_errors.cpp
    mariadb_inbox.cpp
    mariadb_inbox_store.cpp
    mariadb_jobs.cpp
    mariadb_keys.hpp
    mariadb_lease.hpp mariadb_lease.cpp
    mariadb_listing.hpp mariadb_listing.cpp
    mariadb_migrator.cpp
    mariadb_operations.cpp
    mariadb_outbox.cpp
    mariadb_plugins.hpp mariadb_plugins.cpp
    mariadb_purger.cpp
    mariadb_query.hpp mariadb_query.cpp
    mariadb_read_mark.hpp mariadb_read_mark.cpp
    mariadb_roster.cpp
    mariadb_rows.hpp mariadb_rows.cpp
    mariadb_sagas.cpp
    mariadb_schema.hpp mariadb_schema.cpp
    mariadb_script.hpp mariadb_script.cpp
    mariadb_settle.hpp mariadb_settle.cpp
    mariadb_store.cpp
    mariadb_sweep.hpp mariadb_sweep.cpp
    mariadb_table_reader.cpp
    mariadb_target_store.cpp
    mariadb_transaction.cpp
    mariadb_url.hpp mariadb_url.cpp
    mariadb_writing.hpp
    mysql_script.hpp mysql_script.cpp
  DEPENDS base values store_common
  PRIVATE_DEPENDS postrider_dep_libmariadb postrider_dep_fmt)

postrider_embed_sql(store_mariadb
  FILES
    sql/audit.sql
    sql/clock.sql
    sql/deliveries.sql
    sql/doctor.sql
    sql/events.sql
    sql/heads.sql
    sql/inbox.sql
    sql/job_sessions.sql
    sql/keys.sql
    sql/partitions.sql
    sql/roster.sql
    sql/routes.sql
    sql/schema.sql
    sql/sweep.sql
    sql/targets.sql)
postrider_embed_migrations(store_mariadb DIR migrations)

postrider_embed_shared_sql(store_mariadb
  now "utc_timestamp(6)"
  after_delay "utc_timestamp(6) + INTERVAL :delay_ms * 1000 MICROSECOND"
  on_duplicate "ON DUPLICATE KEY UPDATE"
  greatest "greatest"
  # A comparison of rows would not be a range of the index.
  behind_place "(:after_id = '' OR d.available_at > :after_time
    OR (d.available_at = :after_time AND d.id > :after_id))"
  row_order "id"
  open_serial_key "open_serial_key"
  by_take_index "FORCE INDEX ({prefix}outbox_jobs_take_idx)"
  by_hand_out_index "FORCE INDEX ({prefix}outbox_jobs_hand_out_idx)"
  format_time "date_format"
  time_format ", '%Y-%m-%dT%T.%fZ'"
  for_update "FOR UPDATE"
  skip_locked "FOR UPDATE SKIP LOCKED")
