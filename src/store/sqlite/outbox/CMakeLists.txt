postrider_subject(outbox
  USES connection
  SOURCES
    sqlite_due.hpp sqlite_due.cpp
    sqlite_outbox.cpp
    sqlite_settle.hpp sqlite_settle.cpp
    sqlite_store.cpp
    sqlite_sweep.hpp sqlite_sweep.cpp
    sqlite_waker.cpp
    deliveries.sql
    events.sql
    heads.sql
    keys.sql
    lines.sql
    partitions.sql
    sweep.sql)
