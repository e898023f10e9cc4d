# Threads that drive the cores. A relay has one coordinator, a lane for its store, one for purging
# and one per route; a worker has one coordinator, and lanes for its store, for heartbeats, for
# waiting, for its runner, and for a source of tasks. Schedules have one thread.
postrider_library(engine
  SOURCES
    attempt_desk.hpp attempt_desk.cpp
    call_lane.hpp
    inbox_processor.hpp inbox_processor.cpp
    job_scheduler.hpp job_scheduler.cpp
    keeper_engine.hpp keeper_engine.cpp
    patience.hpp
    publisher_lane.hpp publisher_lane.cpp
    receiver.cpp
    relay.cpp
    relay_engine.hpp relay_engine.cpp
    reserving_fetch.hpp reserving_fetch.cpp
    reserving_store.hpp reserving_store.cpp
    route_member.hpp route_member.cpp
    route_registry_store.hpp
    shared_routes.hpp shared_routes.cpp
    runner_lane.hpp runner_lane.cpp
    serial_observer.hpp
    shared_runner.hpp shared_runner.cpp
    source_lane.hpp source_lane.cpp
    ticket_lanes.hpp ticket_lanes.cpp
    schedule_engine.hpp schedule_engine.cpp
    wait_lane.hpp wait_lane.cpp
    worker.cpp
    worker_engine.hpp worker_engine.cpp
    worker_identity.hpp worker_identity.cpp
  DEPENDS base core service tables values
  PRIVATE_DEPENDS Threads::Threads)
target_compile_definitions(postrider_engine PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
