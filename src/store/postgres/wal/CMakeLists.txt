postrider_subject(wal
  USES connection outbox
  SOURCES
    pgoutput.hpp pgoutput.cpp
    postgres_source_setup.cpp
    wal_claim.hpp wal_claim.cpp
    wal_ledger.hpp
    wal_slot.hpp wal_slot.cpp
    wal_store.cpp
    wal_stream.hpp wal_stream.cpp
    audit.sql
    wal.sql)
