# Real relays, killed with real signals.
postrider_test_folder()

if(TARGET postrider AND TARGET postrider_store_sqlite)
  postrider_test(relay_kill_test
    SOURCES file_lines.hpp relay_kill_test.cpp
    DEPENDS test_drain_run store_sqlite postrider_dep_json)
  add_dependencies(relay_kill_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_publisher_amqp)
  postrider_test(poison_event_test
    SOURCES poison_event_test.cpp
    DEPENDS test_program store_sqlite test_rabbitmq)
  add_dependencies(poison_event_test postrider)
endif()

if(TARGET postrider AND TARGET postrider_store_postgres)
  postrider_test(takeover_test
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
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_engine
   AND TARGET postrider_publisher_memory AND TARGET postrider_store_conformance)
  # Servers of its own, as one of them crashes and another has to be quiet.
  postrider_test(reading_soak_test
    PART soak
    SOURCES
      event_readers.hpp event_readers.cpp
      one_route_relay.hpp
      reading_soak_test.cpp
      writer_load.hpp writer_load.cpp
    DEPENDS test_postgres_database engine publisher_memory
    ONE_PROCESS ON)
  postrider_test(held_transaction_test
    SOURCES one_route_relay.hpp held_transaction_test.cpp
    DEPENDS test_postgres_database engine publisher_memory
    PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES})
  # Two servers of its own.
  postrider_test(failover_test
    SOURCES
      ../outbox/uninstantiated_suite.cpp
      failover_test.cpp
      one_route_relay.hpp
    DEPENDS test_postgres_database engine publisher_memory store_conformance)
endif()

if(TARGET postrider AND TARGET postrider_store_sqlite AND TARGET postrider_publisher_amqp)
  postrider_test(unroutable_test
    SOURCES unroutable_test.cpp
    DEPENDS test_program test_rabbitmq
    PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES})
  add_dependencies(unroutable_test postrider)
endif()

if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  postrider_python_test(sqlite_sync_test.SyncOrder)
endif()

postrider_database_test(former_owner_test.OnSqlite)
if(POSTRIDER_HAS_POSTGRES)
  postrider_database_test(former_owner_test.OnPostgres PART faults)
endif()
if(POSTRIDER_HAS_MARIADB)
  postrider_database_test(former_owner_test.OnMariadb PART mariadb)
  postrider_database_test(former_owner_test.OnMysql PART stores)
endif()
