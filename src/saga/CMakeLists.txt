# Drives the saga machine of the core inside the caller's transaction, on any SQL database.
# The files turn*.cpp run the sagas that are C++ functions.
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
    received.cpp
    retention.cpp
    saga_tables.hpp saga_tables.cpp
    sagas.cpp
    turn.hpp turn.cpp
    turn_actions.cpp
    turn_calls.cpp
    turn_children.cpp
    turn_jobs.cpp
    turn_ledger.hpp turn_ledger.cpp
    turn_step.hpp turn_step.cpp
    turn_waits.cpp
  DEPENDS base values core tables
  PRIVATE_DEPENDS client store_common store_sql postrider_dep_fmt postrider_dep_json)

postrider_embed_sql(tables FILES sql/barrier.sql sql/journal.sql sql/sagas.sql)
postrider_embed_sql(client FILES sql/turns.sql)
