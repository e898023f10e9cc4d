# Drives the saga machine of the core inside the caller's transaction, on any SQL database.
postrider_library(saga
  SOURCES
    barrier.hpp
    bench.cpp
    choreography.cpp
    code_journal.hpp code_journal.cpp
    diagram.cpp
    flow_manifest.cpp
    local_publisher.cpp
    local_step.hpp local_step.cpp
    number_header.hpp
    operations.cpp
    participant.cpp
    picture.hpp picture.cpp
    portable_sql.hpp portable_sql.cpp
    received.cpp
    retention.cpp
    saga_tables.hpp saga_tables.cpp
    sagas.cpp
  DEPENDS base values core
  PRIVATE_DEPENDS store_common postrider_dep_fmt postrider_dep_json)

postrider_embed_sql(saga FILES sql/barrier.sql sql/journal.sql sql/sagas.sql)
