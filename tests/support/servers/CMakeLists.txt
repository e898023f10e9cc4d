# Servers that tests start, and what they do to them.
postrider_test_folder()

# Gives a ONE_PROCESS test the servers that CTest starts: postgres, mariadb, rabbitmq.
function(postrider_use_servers test)
  foreach(fixture IN LISTS ARGN)
    string(TOUPPER ${fixture} server)
    set_property(TEST ${test} APPEND PROPERTY FIXTURES_REQUIRED ${fixture})
    set_property(TEST ${test} APPEND
                 PROPERTY ENVIRONMENT "POSTRIDER_TEST_${server}=${POSTRIDER_${server}_FOLDER}")
  endforeach()
  if("rabbitmq" IN_LIST ARGN)
    set_property(TEST ${test} APPEND PROPERTY RESOURCE_LOCK rabbitmq)
  endif()
endfunction()

# postrider_test_on_mysql(<program> <filter> [PART <part>])
#
# Runs the tests of a MariaDB test program that match the filter on MySQL, as mysql/<program>.
function(postrider_test_on_mysql program filter)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "PART" "")
  add_test(NAME mysql/${program} COMMAND ${program} "--gtest_filter=${filter}")
  set_tests_properties(mysql/${program} PROPERTIES TIMEOUT 900)
  postrider_use_mysql(mysql/${program})
  postrider_part("${arg_PART}" mysql/${program})
  if(arg_PART)
    postrider_label_needs(part_${arg_PART} ${program})
  else()
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL OFF)
  endif()
endfunction()

# Gives a test the MySQL that CTest starts, in the place of MariaDB.
function(postrider_use_mysql test)
  set_property(TEST ${test} APPEND PROPERTY FIXTURES_REQUIRED mysql)
  set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT POSTRIDER_TEST_ON_MYSQL=1
               "POSTRIDER_TEST_MARIADB=${PROJECT_BINARY_DIR}/tests/servers/mysql")
endfunction()

add_library(postrider_test_servers STATIC
  chaos_proxy.hpp chaos_proxy.cpp
  child_process.hpp child_process.cpp
  database_supervisor.hpp database_supervisor.cpp
  http_endpoint.hpp http_endpoint.cpp
  line_socket.hpp line_socket.cpp
  loopback.hpp loopback.cpp
  moved_clock.hpp
  need_server.hpp
  server_process.hpp server_process.cpp
  small_disk.hpp small_disk.cpp
  test_authority.hpp test_authority.cpp
  tls_listener.hpp tls_listener.cpp)
add_library(postrider::test_servers ALIAS postrider_test_servers)
postrider_compile_flags(postrider_test_servers)
# The benchmarks send through its proxy and to its HTTP endpoint.
postrider_optimize_less(postrider_test_servers -O1)
target_include_directories(postrider_test_servers PUBLIC "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(postrider_test_servers PUBLIC Threads::Threads PRIVATE postrider_dep_openssl)

add_executable(chaos-proxy chaos_proxy_main.cpp)
postrider_compile_flags(chaos-proxy)
target_link_libraries(chaos-proxy PRIVATE postrider::test_servers)
set_target_properties(chaos-proxy PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

if(POSTRIDER_HAS_RABBITMQ)
  add_library(postrider_test_rabbitmq STATIC
    rabbitmq_server.hpp rabbitmq_server.cpp
    rabbitmq_session.hpp rabbitmq_session.cpp
    scripted_amqp_server.hpp scripted_amqp_server.cpp)
  add_library(postrider::test_rabbitmq ALIAS postrider_test_rabbitmq)
  postrider_compile_flags(postrider_test_rabbitmq)
  target_link_libraries(postrider_test_rabbitmq
    PUBLIC postrider::test_servers
    PRIVATE postrider_dep_rabbitmq postrider_dep_openssl)

  add_executable(rabbitmq-supervisor rabbitmq_supervisor.cpp)
  postrider_compile_flags(rabbitmq-supervisor)
  target_link_libraries(rabbitmq-supervisor PRIVATE postrider::test_rabbitmq)
  set_target_properties(rabbitmq-supervisor
    PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

  # One server for all test processes of a CTest run; a test asks for it by
  # PROPERTIES ${POSTRIDER_RABBITMQ_TEST_PROPERTIES}.
  set(folder "${CMAKE_CURRENT_BINARY_DIR}/rabbitmq")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${folder}")
  add_test(NAME rabbitmq_up COMMAND rabbitmq-supervisor start "${folder}" --with-parent)
  add_test(NAME rabbitmq_down COMMAND rabbitmq-supervisor stop "${folder}")
  set_tests_properties(rabbitmq_up PROPERTIES FIXTURES_SETUP rabbitmq TIMEOUT 150)
  set_tests_properties(rabbitmq_down PROPERTIES FIXTURES_CLEANUP rabbitmq TIMEOUT 60)
  set(POSTRIDER_RABBITMQ_TEST_PROPERTIES
      FIXTURES_REQUIRED rabbitmq
      RESOURCE_LOCK rabbitmq
      ENVIRONMENT "POSTRIDER_TEST_RABBITMQ=${folder}"
      PARENT_SCOPE)
  set(POSTRIDER_RABBITMQ_FOLDER "${folder}" PARENT_SCOPE)
endif()

if(POSTRIDER_HAS_NATS)
  add_library(postrider_test_nats STATIC nats_server.hpp nats_server.cpp)
  add_library(postrider::test_nats ALIAS postrider_test_nats)
  postrider_compile_flags(postrider_test_nats)
  target_link_libraries(postrider_test_nats
    PUBLIC postrider::test_servers
    PRIVATE postrider_dep_libnats)
endif()

if(POSTRIDER_HAS_REDIS)
  add_library(postrider_test_redis STATIC redis_server.hpp redis_server.cpp)
  add_library(postrider::test_redis ALIAS postrider_test_redis)
  postrider_compile_flags(postrider_test_redis)
  target_link_libraries(postrider_test_redis
    PUBLIC postrider::test_servers
    PRIVATE postrider_dep_hiredis)
endif()

foreach(broker IN ITEMS nats redis)
  add_test(NAME ${broker}_script
           COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/script_test.sh"
                   "${PROJECT_SOURCE_DIR}/scripts/servers/${broker}" ${broker}-server)
  set_tests_properties(${broker}_script PROPERTIES
    TIMEOUT 300 SKIP_RETURN_CODE 77 RESOURCE_LOCK server_scripts)
endforeach()

postrider_test(chaos_proxy_test
  SOURCES chaos_proxy_test.cpp
  DEPENDS test_servers)

if(POSTRIDER_HAS_POSTGRES)
  add_library(postrider_test_postgres STATIC
    pgbouncer.hpp pgbouncer.cpp
    postgres_server.hpp postgres_server.cpp)
  add_library(postrider::test_postgres ALIAS postrider_test_postgres)
  postrider_compile_flags(postrider_test_postgres)
  target_link_libraries(postrider_test_postgres
    PUBLIC postrider::test_servers
    PRIVATE postrider_dep_libpq)

  add_executable(postgres-supervisor postgres_supervisor.cpp)
  postrider_compile_flags(postgres-supervisor)
  target_link_libraries(postgres-supervisor PRIVATE postrider::test_postgres)
  set_target_properties(postgres-supervisor
    PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

  # One server for all test processes of a CTest run, each with databases of its own; a test asks
  # for it by PROPERTIES ${POSTRIDER_POSTGRES_TEST_PROPERTIES}.
  set(folder "${CMAKE_CURRENT_BINARY_DIR}/postgres")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${folder}")
  add_test(NAME postgres_up COMMAND postgres-supervisor start "${folder}")
  add_test(NAME postgres_down COMMAND postgres-supervisor stop "${folder}")
  set_tests_properties(postgres_up PROPERTIES FIXTURES_SETUP postgres TIMEOUT 120)
  set_tests_properties(postgres_down PROPERTIES FIXTURES_CLEANUP postgres TIMEOUT 60)
  set(POSTRIDER_POSTGRES_TEST_PROPERTIES
      FIXTURES_REQUIRED postgres
      ENVIRONMENT "POSTRIDER_TEST_POSTGRES=${folder}"
      PARENT_SCOPE)
  set(POSTRIDER_POSTGRES_FOLDER "${folder}" PARENT_SCOPE)
endif()

if(POSTRIDER_HAS_MARIADB)
  add_library(postrider_test_mariadb STATIC
    mariadb_server.hpp mariadb_server.cpp)
  add_library(postrider::test_mariadb ALIAS postrider_test_mariadb)
  postrider_compile_flags(postrider_test_mariadb)
  target_link_libraries(postrider_test_mariadb
    PUBLIC postrider::test_servers
    PRIVATE postrider_dep_libmariadb)

  target_compile_definitions(postrider_test_mariadb
    PRIVATE POSTRIDER_FETCH_MYSQL="${PROJECT_SOURCE_DIR}/scripts/fetch-mysql")

  add_executable(mariadb-supervisor mariadb_supervisor.cpp)
  postrider_compile_flags(mariadb-supervisor)
  target_link_libraries(mariadb-supervisor PRIVATE postrider::test_mariadb)
  set_target_properties(mariadb-supervisor
    PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

  # One server for all test processes of a CTest run, each with databases of its own; a test asks
  # for it by PROPERTIES ${POSTRIDER_MARIADB_TEST_PROPERTIES}.
  set(folder "${CMAKE_CURRENT_BINARY_DIR}/mariadb")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${folder}")
  add_test(NAME mariadb_up COMMAND mariadb-supervisor start "${folder}")
  add_test(NAME mariadb_down COMMAND mariadb-supervisor stop "${folder}")
  set_tests_properties(mariadb_up PROPERTIES FIXTURES_SETUP mariadb TIMEOUT 150)
  set_tests_properties(mariadb_down PROPERTIES FIXTURES_CLEANUP mariadb TIMEOUT 60)
  set(POSTRIDER_MARIADB_TEST_PROPERTIES
      FIXTURES_REQUIRED mariadb
      ENVIRONMENT "POSTRIDER_TEST_MARIADB=${folder}"
      PARENT_SCOPE)
  set(POSTRIDER_MARIADB_FOLDER "${folder}" PARENT_SCOPE)

  postrider_test(mariadb_server_test
    SOURCES mariadb_server_test.cpp
    DEPENDS test_mariadb
    PROPERTIES FIXTURES_REQUIRED mariadb ENVIRONMENT "POSTRIDER_TEST_MARIADB=${folder}")

  set(folder "${CMAKE_CURRENT_BINARY_DIR}/mysql")
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${folder}")
  add_test(NAME mysql_up COMMAND mariadb-supervisor start "${folder}")
  add_test(NAME mysql_down COMMAND mariadb-supervisor stop "${folder}")
  set_tests_properties(mysql_up PROPERTIES FIXTURES_SETUP mysql TIMEOUT 150)
  set_tests_properties(mysql_down PROPERTIES FIXTURES_CLEANUP mysql TIMEOUT 60)
  set_tests_properties(mysql_up mysql_down
    PROPERTIES ENVIRONMENT POSTRIDER_TEST_ON_MYSQL=1)
endif()

if(TARGET postrider_test_postgres AND TARGET postrider_test_rabbitmq)
  postrider_test(leftovers_test
    SOURCES leftovers_test.cpp
    DEPENDS test_postgres_database test_rabbitmq
    ONE_PROCESS ON)
  set_tests_properties(leftovers_test PROPERTIES
    FIXTURES_REQUIRED "postgres;rabbitmq"
    RESOURCE_LOCK rabbitmq
    ENVIRONMENT "POSTRIDER_TEST_POSTGRES=${CMAKE_CURRENT_BINARY_DIR}/postgres;POSTRIDER_TEST_RABBITMQ=${CMAKE_CURRENT_BINARY_DIR}/rabbitmq")
endif()
