postrider_subject(outbox
  USES connection
  SOURCES
    postgres_claim.hpp postgres_claim.cpp
    postgres_due.hpp postgres_due.cpp
    postgres_event_listener.cpp
    postgres_mark_delay.hpp
    postgres_open_rows.hpp postgres_open_rows.cpp
    postgres_purger.cpp
    postgres_range_check.hpp postgres_range_check.cpp
    postgres_read_mark.hpp postgres_read_mark.cpp
    postgres_roster.cpp
    postgres_settle.hpp postgres_settle.cpp
    postgres_store.hpp postgres_store.cpp
    postgres_sweep.hpp postgres_sweep.cpp
    claim.sql
    cursor_mark.sql
    delete_mark.sql
    deliveries.sql
    events.sql
    heads.sql
    keys.sql
    lines.sql
    owed.sql
    partitions.sql
    purge.sql
    roster.sql
    routes.sql
    sweep.sql
    wakeup.sql)
