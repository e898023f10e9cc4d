postrider_library(store_common
  SOURCES
    dialect_texts.hpp
    attempt_check.hpp
    durations_codec.cpp
    event_row.cpp
    headers_codec.cpp
    hooks_codec.hpp hooks_codec.cpp
    inbox_messages.sql
    inbox_sql.hpp inbox_sql.cpp
    job_without_event.hpp
    jobs/due_jobs.hpp jobs/due_jobs.cpp
    jobs/job_connection.hpp
    jobs/job_operations.sql jobs/job_operations.cpp
    jobs/job_query.hpp
    jobs/job_recording.hpp jobs/job_recording.cpp
    jobs/job_rerouting.hpp jobs/job_rerouting.cpp
    jobs/job_rows.hpp jobs/job_rows.cpp
    jobs/job_store.cpp
    jobs/job_taking.hpp jobs/job_taking.cpp
    jobs/jobs.sql
    jobs/schedule_store.cpp
    jobs/schedules.sql
    listing_span.hpp listing_span.cpp
    usable_schema.hpp
    outbox_writing.cpp
    query_inbox.hpp
    query_session.hpp
    rows_at_risk.hpp
    serial_backlog.hpp
    schema_objects.hpp schema_objects.cpp
    sql_names.cpp
    sql_inbox_operations.hpp sql_inbox_operations.cpp
    sql_inbox_store.hpp sql_inbox_store.cpp
    sql_target_store.hpp
    statement_text.hpp
    storable_text.hpp
    strings_codec.hpp strings_codec.cpp
    sweep.hpp sweep.cpp
    token_bucket.hpp
  DEPENDS base values
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json)
