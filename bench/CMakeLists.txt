# What `make bench` measures, and the smoke test that keeps it working. The baselines in bare_*.cpp
# share no code with the product, and run with the same allocator settings.
if(NOT POSTRIDER_HAS_TESTS OR NOT TARGET postrider_store_postgres
   OR NOT TARGET postrider_store_sqlite)
  return()
endif()
postrider_test_folder()

# The benchmarks are built by `make bench` and `make test-full`.
function(postrider_bench name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;DEPENDS")
  add_executable(${name} EXCLUDE_FROM_ALL ${arg_SOURCES})
  postrider_compile_flags(${name})
  postrider_resolve_targets(targets ${arg_DEPENDS})
  target_link_libraries(${name} PRIVATE ${targets})
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/tests"
                                             "${PROJECT_SOURCE_DIR}/include" "${PROJECT_SOURCE_DIR}/src")
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bench")
endfunction()

postrider_bench(bench-writer
  SOURCES writer_main.cpp arguments.hpp
  DEPENDS store_postgres postrider_dep_libpq postrider_dep_json Threads::Threads)
postrider_bench(bench-worker SOURCES peers/cpp/worker.cpp DEPENDS app)
postrider_bench(bench-app-sagas SOURCES peers/cpp/sagas.cpp DEPENDS app postrider_dep_libpq)
postrider_bench(bench-example
  SOURCES peers/cpp/example.cpp DEPENDS app postrider_dep_libpq postrider_dep_sqlite3)
postrider_bench(bench-drain
  SOURCES
    drain_main.cpp timed_drain.hpp timed_drain.cpp arguments.hpp quantile.hpp trouble_log.hpp
    bare.hpp bare_libpq.hpp bare_pollers.cpp
  DEPENDS engine store_postgres store_sqlite publisher_memory postrider_dep_json postrider_dep_libpq
          postrider_dep_sqlite3)
postrider_bench(bench-sagas
  SOURCES sagas_main.cpp sagas.hpp sagas_product.cpp bare_sagas.cpp
  DEPENDS saga store_postgres postrider_dep_libpq Threads::Threads)

postrider_bench(bench
  SOURCES
    bench_main.cpp
    machine.hpp machine.cpp
    bystander_block.cpp
    daemon_block.cpp
    drain_block.cpp rewind.hpp
    mysql_block.cpp
    publishers_block.cpp
    receive_block.cpp
    rounds.hpp rounds.cpp
    sagas_block.cpp
    writer_block.cpp
  DEPENDS store_postgres test_postgres postrider_dep_cli11 postrider_dep_json)
add_dependencies(bench bench-drain bench-sagas bench-writer postrider)
file(GENERATE OUTPUT "${PROJECT_BINARY_DIR}/bench/bench-receive"
     CONTENT "#!/bin/sh
exec \"$('${PROJECT_SOURCE_DIR}/scripts/fetch-venv' producers --where)\" -B '${CMAKE_CURRENT_SOURCE_DIR}/receive.py' \"$@\"
"
     FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
foreach(script bystander quiet)
  file(GENERATE OUTPUT "${PROJECT_BINARY_DIR}/bench/bench-${script}"
       CONTENT "#!/bin/sh
exec '${POSTRIDER_PYTHON}' -B '${CMAKE_CURRENT_SOURCE_DIR}/${script}.py' \"$@\"
"
       FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
endforeach()
target_compile_definitions(bench PRIVATE "POSTRIDER_VERSION=\"${PROJECT_VERSION}\"")
target_compile_options(bench PRIVATE -O0)  # It only starts the others.

if(POSTRIDER_HAS_HTTP AND POSTRIDER_HAS_KAFKA AND POSTRIDER_HAS_NATS AND POSTRIDER_HAS_REDIS
   AND TARGET postrider_publisher_amqp)
  postrider_bench(bench-publishers
    SOURCES
      publishers/race.hpp publishers/race_main.cpp
      publishers/databases.hpp publishers/databases.cpp timed_drain.cpp
      publishers/race_http.cpp
      publishers/race_kafka.cpp
      publishers/race_mail.cpp
      publishers/race_nats.cpp
      publishers/race_rabbitmq.cpp bare_publish.cpp
      publishers/race_redis.cpp
      publishers/race_sqs.cpp
    DEPENDS
      # Of a template the linker keeps the first copy, and those of the tests are not optimised: all
      # that is measured stands before them.
      engine core store_postgres store_sql store_common
      publisher_aws broker_aws publisher_mail
      publisher_amqp publisher_http publisher_kafka publisher_nats publisher_redis publisher_common
      broker_amqp broker_kafka broker_nats broker_redis broker_common values base
      test_kafka test_nats test_postgres test_rabbitmq test_redis
      postrider_dep_curl postrider_dep_hiredis postrider_dep_json postrider_dep_libnats
      postrider_dep_libpq postrider_dep_rabbitmq)
  postrider_bench(bench-consumer
    SOURCES consumer_main.cpp
    DEPENDS app base postrider_dep_hiredis postrider_dep_libpq)
  add_dependencies(bench bench-consumer bench-publishers)
endif()

if(POSTRIDER_HAS_MARIADB)
  postrider_bench(bench-mysql
    SOURCES mysql_main.cpp timed_drain.cpp
    DEPENDS engine core store_mariadb store_common publisher_memory values base test_mariadb
            postrider_dep_json postrider_dep_libmariadb)
  add_dependencies(bench bench-mysql)
endif()

if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
  postrider_bench(bench-instructions SOURCES instructions_main.cpp carrier.hpp DEPENDS core engine)
  set_target_properties(bench-instructions PROPERTIES EXCLUDE_FROM_ALL OFF)
  string(REGEX MATCH "^[0-9]+" compiler_major "${CMAKE_CXX_COMPILER_VERSION}")
  add_test(NAME instructions_of_the_core_follow_their_trend
           COMMAND "${PROJECT_SOURCE_DIR}/scripts/count-instructions" $<TARGET_FILE:bench-instructions>
                   "${CMAKE_CXX_COMPILER_ID}-${compiler_major}-${CMAKE_SYSTEM_PROCESSOR}")
  set_tests_properties(instructions_of_the_core_follow_their_trend
                       PROPERTIES TIMEOUT 120 SKIP_RETURN_CODE 77)
endif()

add_test(NAME bench_report COMMAND "${POSTRIDER_PYTHON}" "${CMAKE_CURRENT_SOURCE_DIR}/report_test.py")
set_tests_properties(bench_report PROPERTIES TIMEOUT 120)

# A few hundred events through every program: no speed is asserted.
add_test(NAME bench_smoke COMMAND bench --smoke --out "${CMAKE_CURRENT_BINARY_DIR}/smoke.json")
set_tests_properties(bench_smoke PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77)
postrider_part(library bench_smoke)
postrider_part_needs(library bench bench-app-sagas bench-example bench-worker)
