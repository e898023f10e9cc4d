# The simulator and its program. They link the object code that is shipped.
postrider_optimized_test_library(simulation
  SOURCES
    bystander_world.cpp
    checker.hpp checker.cpp
    choices.hpp choices.cpp
    deployment_checker.hpp deployment_checker.cpp
    deployment_declarations.hpp deployment_declarations.cpp
    deployment_mutants.hpp deployment_mutants.cpp
    deployment_operator.hpp deployment_operator.cpp
    deployment_processes.hpp deployment_processes.cpp
    deployment_world.cpp
    event_log.hpp event_log.cpp
    history.hpp
    inbox_database.hpp inbox_database.cpp
    inbox_world.cpp
    job_checker.hpp job_checker.cpp
    memory_backlogs.hpp memory_backlogs.cpp
    memory_registry.hpp memory_registry.cpp
    mutants.hpp mutants.cpp
    relay_world.hpp relay_world.cpp relay_world_relays.cpp
    reservations_world.cpp
    saga_participants.hpp saga_participants.cpp
    saga_world.cpp
    scheduler.hpp scheduler.cpp
    setup.hpp setup.cpp
    simulator.hpp simulator.cpp
    sql_database.hpp sql_database.cpp
    sql_table.hpp
    sql_world.hpp sql_world.cpp sql_world_numbering.cpp sql_world_relays.cpp
    stores_world.cpp
    subscribers_world.cpp
    turns_world.cpp
    worker_world.hpp worker_world.cpp worker_world_keepers.cpp worker_world_workers.cpp
    world.hpp
  DEPENDS base values checker core engine store_common store_memory postrider_dep_fmt)

# The worlds move PostgreSQL's read mark with the store's own code, which needs no libpq.
if(TARGET postrider_store_postgres)
  target_link_libraries(postrider_simulation PUBLIC postrider_store_postgres)
else()
  target_sources(postrider_simulation PRIVATE ../../src/store/postgres/outbox/postgres_read_mark.cpp)
  target_include_directories(postrider_simulation PRIVATE "${PROJECT_SOURCE_DIR}/src")
endif()

# The linker keeps the first copy of each template, so the optimised objects come before `main`.
postrider_test_library(simulate_main
  SOURCES simulate.cpp
  DEPENDS simulation postrider_dep_cli11 postrider_dep_json)
set(optimized core engine values base store_common store_memory simulation)
list(TRANSFORM optimized REPLACE ".+" "$<TARGET_OBJECTS:postrider_\\0>")
add_executable(postrider-simulate ${optimized})
target_link_libraries(postrider-simulate PRIVATE postrider::simulate_main)
set_target_properties(postrider-simulate PROPERTIES
  LINKER_LANGUAGE CXX RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")
