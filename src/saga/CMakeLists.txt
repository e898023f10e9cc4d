# Drives the saga machine of the core inside the caller's transaction, on any SQL database.
postrider_library(saga
  SOURCES
    bench.cpp
    choreography.cpp
    diagram.cpp
    local_publisher.cpp
    number_header.hpp
    operations.cpp
    participant.cpp
    portable_sql.hpp portable_sql.cpp
    received.cpp
    saga_tables.hpp saga_tables.cpp
    sagas.cpp
  DEPENDS base values core
  PRIVATE_DEPENDS postrider_dep_fmt)

postrider_embed_sql(saga FILES sql/barrier.sql sql/sagas.sql)
