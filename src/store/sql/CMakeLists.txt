# What the SQL databases do in the same way, on the interface of connection.hpp.
postrider_library(store_sql
  SOURCES
    audit.hpp
    connection.hpp connection.cpp
    database.hpp database.cpp
    databases.hpp
    doctor_checks.hpp doctor_checks.cpp
    factories.hpp
    other_set.hpp
    inbox/inbox_envelope.hpp inbox/inbox_envelope.cpp
    inbox/inbox_lines.hpp inbox/inbox_lines.cpp
    inbox/inbox_operations.hpp inbox/inbox_operations.cpp
    inbox/inbox_parts.hpp inbox/inbox_parts.cpp
    inbox/inbox_rows.hpp inbox/inbox_rows.cpp
    inbox/inbox_store.hpp inbox/inbox_store.cpp
    inbox/inbox_traces.hpp inbox/inbox_traces.cpp
    inbox/receipt_purge.hpp inbox/receipt_purge.cpp
    jobs/backlog_search.hpp jobs/backlog_search.cpp
    jobs/fetch_plan.hpp
    jobs/fetch_session.hpp jobs/fetch_session.cpp
    jobs/job_dispatch.hpp jobs/job_dispatch.cpp
    jobs/job_ends.hpp jobs/job_ends.cpp
    jobs/job_expiry.hpp jobs/job_expiry.cpp
    jobs/job_finder.hpp jobs/job_finder.cpp
    jobs/job_operations.cpp
    jobs/job_recording.hpp jobs/job_recording.cpp
    jobs/job_rerouting.hpp jobs/job_rerouting.cpp
    jobs/job_rows.hpp jobs/job_rows.cpp
    jobs/job_store.cpp
    jobs/job_taking.hpp jobs/job_taking.cpp
    jobs/job_writer.hpp jobs/job_writer.cpp
    jobs/key_lists.hpp
    jobs/lane_queries.hpp jobs/lane_queries.cpp
    jobs/queue_peek.hpp jobs/queue_peek.cpp
    jobs/schedule_store.cpp
    jobs/serial_slots.hpp jobs/serial_slots.cpp
    mariadb_scaling.hpp postgres_scaling.hpp sqlite_scaling.hpp
    migration_scripts.hpp
    migrator.hpp migrator.cpp
    outbox/counts.hpp outbox/counts.cpp
    outbox/listing.hpp outbox/listing.cpp
    outbox/listing_span.hpp outbox/listing_span.cpp
    outbox/operations.cpp
    outbox/owed_listing.hpp outbox/owed_listing.cpp
    outbox/purger.cpp
    outbox/owed_events.hpp outbox/owed_events.cpp
    outbox/route_leases.hpp outbox/route_leases.cpp
    outbox/route_reading.hpp outbox/route_reading.cpp
    outbox/settling.hpp outbox/settling.cpp
    outbox/target_store.cpp
    outbox/writing.hpp outbox/writing.cpp
    query.hpp
    rows.hpp rows.cpp
    schema.hpp schema.cpp
    schema_objects.hpp schema_objects.cpp
    schema_repair.hpp schema_repair.cpp
    statement_queue.hpp
  DEPENDS base values store_common
  PRIVATE_DEPENDS postrider_dep_fmt)

postrider_embed_sql(store_sql
  FILES
    inbox/inbox_messages.sql
    inbox/receipt_purge.sql
    jobs/expiry.sql
    jobs/fetch.sql
    jobs/job_operations.sql
    jobs/jobs.sql
    jobs/schedules.sql
    outbox/counts.sql
    outbox/deliveries.sql
    outbox/events.sql
    outbox/keys.sql
    outbox/owed_reading.sql
    outbox/routes.sql
    outbox/owed.sql
    outbox/targets.sql
    schema.sql)
