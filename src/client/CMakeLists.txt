# postrider/client.hpp: the calls that join an application's transaction, on any SQL database.
postrider_library(client
  SOURCES
    call.hpp call.cpp
    driver_session.cpp
    enqueueing.hpp enqueueing.cpp
    events.hpp events.cpp
    guard.hpp guard.cpp
    job_request.hpp job_request.cpp
    lending.hpp lending.cpp
    receipts.cpp
    saga_sending.hpp saga_sending.cpp
    schedules.cpp
    statements.cpp
    stored_jobs.cpp
    stored_sagas.cpp
  DEPENDS base values store_common store_sql
  PRIVATE_DEPENDS postrider_dep_fmt)

postrider_embed_sql(client FILES sql/reading.sql sql/sagas.sql sql/writing.sql)
