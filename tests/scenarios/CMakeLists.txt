# Every scenario in every world; the list makes a file that nobody plays an error of `make lint`.
set(scenario_files
    base_text.scenario
    crashes.scenario
    deliveries.scenario
    jobs.scenario
    outages.scenario
    relay_practice.scenario
    relays.scenario
    routing.scenario)
list(TRANSFORM scenario_files PREPEND "\"${CMAKE_CURRENT_SOURCE_DIR}/")
list(TRANSFORM scenario_files APPEND "\"")
list(JOIN scenario_files "," scenario_files)
set_source_files_properties(scenario_test.cpp PROPERTIES
  COMPILE_DEFINITIONS "POSTRIDER_SCENARIO_FILES=${scenario_files}")

set(player
    destination.cpp
    player.hpp player.cpp
    scenario.hpp scenario.cpp
    scenario_test.cpp
    mortal_store.hpp mortal_store.cpp
    world.hpp world_memory.cpp)

if(TARGET postrider_store_sqlite)
  postrider_test(scenario_test
    LABEL scenarios
    SOURCES ${player} worlds_local.cpp world_file.cpp ../backends/sqlite_database.cpp
    DEPENDS engine store_memory publisher_memory publisher_file store_sqlite
            postrider_dep_json postrider_dep_sqlite3)
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_publisher_amqp)
  postrider_test(scenario_servers_test
    LABEL scenarios
    SOURCES
      ${player}
      worlds_of_servers.cpp world_postgres.cpp world_rabbitmq.cpp
    DEPENDS test_postgres_database engine store_memory publisher_memory publisher_amqp
            test_rabbitmq
    ONE_PROCESS ON)
  set_tests_properties(scenario_servers_test PROPERTIES
    FIXTURES_REQUIRED "postgres;rabbitmq"
    RESOURCE_LOCK rabbitmq
    ENVIRONMENT "POSTRIDER_TEST_POSTGRES=${POSTRIDER_POSTGRES_FOLDER};POSTRIDER_TEST_RABBITMQ=${POSTRIDER_RABBITMQ_FOLDER}")
endif()

if(TARGET postrider_store_mariadb)
  postrider_test(scenario_mariadb_test
    LABEL scenarios
    SOURCES ${player} worlds_of_mariadb.cpp world_file.cpp
    DEPENDS test_mariadb_database engine store_memory publisher_memory publisher_file
            postrider_dep_json
    PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES})
endif()
