postrider_library(store_postgres
  SOURCES
    libpq_driver.cpp
    pgoutput.hpp pgoutput.cpp
    postgres_adoption.cpp
    postgres_claim.cpp
    postgres_connection.cpp
    postgres_dead_entries.hpp
    postgres_doctor.cpp
    postgres_doctor_checks.hpp postgres_doctor_checks.cpp
    postgres_due.cpp
    postgres_errors.cpp
    postgres_event_columns.cpp
    postgres_event_listener.cpp
    postgres_factories.cpp
    postgres_inbox.cpp
    postgres_job_backlogs.hpp postgres_job_backlogs.cpp
    postgres_job_fetcher.hpp postgres_job_fetcher.cpp
    postgres_job_listener.hpp postgres_job_listener.cpp
    postgres_job_positions.hpp postgres_job_positions.cpp
    postgres_job_record.hpp postgres_job_record.cpp
    postgres_job_rows.hpp postgres_job_rows.cpp
    postgres_job_store.cpp
    postgres_job_turns.hpp postgres_job_turns.cpp
    postgres_migrator.cpp
    postgres_open_rows.hpp postgres_open_rows.cpp
    postgres_outbox.cpp
    postgres_purger.cpp
    postgres_read_mark.cpp
    postgres_rechecks.hpp
    postgres_roster.cpp
    postgres_rows.cpp
    postgres_schema.cpp
    postgres_session.hpp postgres_session.cpp
    postgres_session_setup.hpp postgres_session_setup.cpp
    postgres_settle.cpp
    postgres_socket.hpp postgres_socket.cpp
    postgres_source_setup.cpp
    postgres_store.hpp postgres_store.cpp
    postgres_sweep.hpp postgres_sweep.cpp
    postgres_conninfo.hpp postgres_conninfo.cpp
    postgres_transaction.cpp
    postgres_values.cpp
    wal_claim.hpp wal_claim.cpp
    wal_ledger.hpp
    wal_slot.hpp wal_slot.cpp
    wal_store.cpp
    wal_stream.hpp wal_stream.cpp
    postgres_range_check.hpp postgres_range_check.cpp
  DEPENDS base values store_common store_sql
  PRIVATE_DEPENDS store_adoption postrider_dep_libpq postrider_dep_fmt Threads::Threads)

postrider_embed_sql(store_postgres
  FILES
    sql/audit.sql
    sql/claim.sql
    sql/cursor_mark.sql
    sql/delete_mark.sql
    sql/deliveries.sql
    sql/doctor.sql
    sql/events.sql
    sql/heads.sql
    sql/inbox.sql
    sql/job_fetch.sql
    sql/job_pieces.sql
    sql/job_positions.sql
    sql/job_turns.sql
    sql/jobs.sql
    sql/keys.sql
    sql/lines.sql
    sql/partitions.sql
    sql/roster.sql
    sql/routes.sql
    sql/schema.sql
    sql/session.sql
    sql/sweep.sql
    sql/transactions.sql
    sql/wakeup.sql
    sql/wal.sql)
postrider_embed_migrations(store_postgres DIR migrations)
