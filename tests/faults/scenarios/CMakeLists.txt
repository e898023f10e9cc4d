# Every scenario in every world; the list makes a file that nobody plays an error of `make lint`.
postrider_test_folder()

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

postrider_suite(scenario_player
  SOURCES
    destination.cpp
    mortal_store.hpp mortal_store.cpp
    one_at_a_time.cpp
    player.hpp player.cpp
    scenario.hpp scenario.cpp
    scenario_test.cpp
    stores.cpp
    world.hpp
  DEPENDS engine publisher_memory test_servers test_sqlite_database)

set(store_fixtures "")
foreach(store IN ITEMS postgres mariadb)
  if(TARGET postrider_store_${store})
    target_link_libraries(postrider_scenario_player PUBLIC postrider::test_${store}_database)
    target_compile_definitions(postrider_scenario_player PRIVATE WITH_${store})
    list(APPEND store_fixtures ${store})
  endif()
endforeach()

# A column of the matrix: world_<name>.cpp becomes scenario_<name>_test, which plays all scenarios
# on the stores that scenario_test.cpp chooses. FIXTURE names a server that CTest starts.
# The part `scenarios` plays it on every store. With PART scenarios, `make test-all` does not play it.
function(postrider_scenario_destination source publisher)
  cmake_parse_arguments(PARSE_ARGV 2 column "" "FIXTURE;PART" "DEPENDS")
  if(NOT TARGET postrider_${publisher})
    return()
  endif()
  string(REGEX REPLACE "^world_(.*)\\.cpp$" "scenario_\\1_test" test ${source})
  postrider_test(${test}
    PART ${column_PART}
    SOURCES ${source}
    DEPENDS scenario_player ${publisher} ${column_DEPENDS}
    ONE_PROCESS ON)
  postrider_use_servers(${test} ${store_fixtures} ${column_FIXTURE})
  if(NOT column_PART AND NOT publisher STREQUAL "publisher_memory")
    postrider_repeat_in_part(scenarios ${test} ${test})
  endif()
endfunction()

postrider_scenario_destination(world_file.cpp publisher_file PART scenarios DEPENDS postrider_dep_json)
postrider_scenario_destination(world_http.cpp publisher_http)
postrider_scenario_destination(world_kafka.cpp publisher_kafka PART scenarios DEPENDS test_kafka)
postrider_scenario_destination(world_mail.cpp publisher_mail PART scenarios DEPENDS test_mail)
postrider_scenario_destination(world_memory.cpp publisher_memory)
postrider_scenario_destination(world_nats.cpp publisher_nats PART scenarios DEPENDS test_nats)
postrider_scenario_destination(world_rabbitmq.cpp publisher_amqp PART scenarios
                               DEPENDS test_rabbitmq FIXTURE rabbitmq)
postrider_scenario_destination(world_redis.cpp publisher_redis PART scenarios DEPENDS test_redis)
postrider_scenario_destination(world_sqs.cpp publisher_aws PART scenarios DEPENDS test_aws)
postrider_scenario_destination(world_telegram.cpp publisher_telegram PART scenarios DEPENDS test_telegram)
postrider_scenario_destination(world_redis_tls.cpp publisher_redis PART scenarios DEPENDS test_redis)
postrider_scenario_destination(world_sns.cpp publisher_aws PART scenarios DEPENDS test_aws)
