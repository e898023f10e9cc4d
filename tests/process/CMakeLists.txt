# Real processes, killed with real signals.
postrider_test_library(test_drain_run
  SOURCES drain_run.hpp drain_run.cpp patience.hpp
  DEPENDS base checker test_program)

add_library(postrider_fake_resolver MODULE fake_resolver.cpp)
postrider_compile_flags(postrider_fake_resolver)
target_link_libraries(postrider_fake_resolver PRIVATE ${CMAKE_DL_LIBS})

if(TARGET postrider AND TARGET postrider_store_sqlite)
  postrider_test(relay_kill_test
    LABEL process
    SOURCES file_lines.hpp relay_kill_test.cpp
    DEPENDS test_drain_run store_sqlite postrider_dep_json)
  add_dependencies(relay_kill_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_publisher_amqp)
  postrider_test(poison_event_test
    LABEL process
    SOURCES poison_event_test.cpp
    DEPENDS test_program store_sqlite test_rabbitmq)
  add_dependencies(poison_event_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_postgres)
  postrider_test(takeover_test
    LABEL process
    SOURCES takeover_test.cpp
    DEPENDS test_postgres_database test_program
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  add_dependencies(takeover_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_postgres AND TARGET postrider_publisher_amqp)
  postrider_test_library(test_line
    SOURCES relay_line.hpp relay_line.cpp
    DEPENDS test_drain_run test_postgres_database test_rabbitmq)

  # Tests of relays between both servers; one at a time, as they stop and restart them.
  set(long_series database_trouble_test.cpp pooler_test.cpp relay_disturbed_test.cpp
                  relay_kill_servers_test.cpp)
  foreach(source IN ITEMS ${long_series}
      raw_writers_test.cpp
      relay_destination_test.cpp
      relay_stop_test.cpp)
    set(part "")
    if(source IN_LIST long_series)
      set(part faults)
    endif()
    cmake_path(GET source STEM name)
    postrider_test(${name}
      LABEL process
      PART ${part}
      SOURCES ${source}
      DEPENDS test_line postrider_dep_libpq
      ONE_PROCESS ON)
    add_dependencies(${name} postrider postrider_fake_resolver)
    target_compile_definitions(${name}
      PRIVATE "POSTRIDER_FAKE_RESOLVER=\"$<TARGET_FILE:postrider_fake_resolver>\"")
    set_tests_properties(${name} PROPERTIES
      FIXTURES_REQUIRED "postgres;rabbitmq"
      RESOURCE_LOCK rabbitmq
      ENVIRONMENT "POSTRIDER_TEST_POSTGRES=${POSTRIDER_POSTGRES_FOLDER};POSTRIDER_TEST_RABBITMQ=${POSTRIDER_RABBITMQ_FOLDER}")
  endforeach()
  set_property(TEST relay_destination_test APPEND PROPERTY LABELS chaos)
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_engine
   AND TARGET postrider_publisher_memory AND TARGET postrider_store_conformance)
  # Servers of its own, as one of them crashes and another has to be quiet.
  postrider_test(reading_soak_test
    LABEL process
    PART soak
    SOURCES
      event_readers.hpp event_readers.cpp
      one_route_relay.hpp
      reading_soak_test.cpp
      writer_load.hpp writer_load.cpp
    DEPENDS test_postgres_database engine publisher_memory
    ONE_PROCESS ON)
  postrider_test(held_transaction_test
    LABEL process
    SOURCES one_route_relay.hpp held_transaction_test.cpp
    DEPENDS test_postgres_database engine publisher_memory
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  # Two servers of its own.
  postrider_test(failover_test
    LABEL process
    SOURCES
      ../outbox/uninstantiated_suite.cpp
      failover_test.cpp
      one_route_relay.hpp
    DEPENDS test_postgres_database engine publisher_memory store_conformance)
endif()

if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_publisher_amqp)
  postrider_test(unroutable_test
    LABEL process
    SOURCES unroutable_test.cpp
    DEPENDS test_program test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
  add_dependencies(unroutable_test postrider)
endif()

# Jobs from an event to their end, the same on both databases.
if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_store_postgres)
  postrider_test_library(test_job_line
    SOURCES job_line.hpp job_line.cpp patience.hpp
    DEPENDS test_program test_postgres_database postrider_dep_sqlite3)

  add_executable(crowd-worker crowd_worker_main.cpp)
  postrider_compile_flags(crowd-worker)
  postrider_resolve_targets(targets engine registry runner_thread)
  target_link_libraries(crowd-worker PRIVATE ${targets})
  target_include_directories(crowd-worker PRIVATE "${PROJECT_SOURCE_DIR}/src")
  set_target_properties(crowd-worker
    PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

  foreach(source IN ITEMS
      jobs_commands_test.cpp
      jobs_crowd_test.cpp
      jobs_deadline_test.cpp
      jobs_death_test.cpp
      jobs_deploy_test.cpp
      jobs_hooks_test.cpp
      schedules_process_test.cpp)
    cmake_path(GET source STEM name)
    set(where PART faults FOR */sqlite */JobsCrowd.F131_*)
    if(name STREQUAL "jobs_deploy_test")
      set(where PART faults)
    endif()
    postrider_test(${name}
      LABEL jobs
      ${where}
      SOURCES ${source}
      DEPENDS test_job_line
      PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
    add_dependencies(${name} postrider crowd-worker)
    target_compile_definitions(${name}
      PRIVATE "POSTRIDER_CROWD_WORKER=\"$<TARGET_FILE:crowd-worker>\"")
  endforeach()

  # The same by way of RabbitMQ; one at a time, as they stop and restart it.
  if(TARGET postrider_consumer_amqp AND TARGET postrider_test_rabbitmq)
    foreach(source IN ITEMS jobs_broker_test.cpp jobs_broker_trouble_test.cpp)
      cmake_path(GET source STEM name)
      set(part "")
      if(name STREQUAL "jobs_broker_trouble_test")
        set(part faults)
      endif()
      postrider_test(${name}
        LABEL jobs
        PART ${part}
        SOURCES broker_line.hpp ${source}
        DEPENDS test_job_line test_rabbitmq
        ONE_PROCESS ON)
      add_dependencies(${name} postrider)
      set_tests_properties(${name} PROPERTIES
        FIXTURES_REQUIRED "postgres;rabbitmq"
        RESOURCE_LOCK rabbitmq
        ENVIRONMENT "POSTRIDER_TEST_POSTGRES=${POSTRIDER_POSTGRES_FOLDER};POSTRIDER_TEST_RABBITMQ=${POSTRIDER_RABBITMQ_FOLDER}")
    endforeach()
  endif()
endif()
