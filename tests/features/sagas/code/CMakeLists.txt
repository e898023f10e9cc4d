# Sagas as code: one suite for every client and database. The actors of TypeScript and Go are
# compiled by the fixtures of tests/clients.
postrider_test_folder()

if(NOT TARGET postrider OR NOT TARGET postrider_store_sqlite OR POSTRIDER_SANITIZE)
  return()
endif()

set(stores sqlite)
if(TARGET postrider_store_postgres)
  list(APPEND stores postgres)
endif()
if(TARGET postrider_store_mariadb)
  list(APPEND stores mysql mariadb)
endif()

if(TARGET postrider_dep_pqxx AND "postgres" IN_LIST stores AND "mysql" IN_LIST stores)
  add_executable(cpp-saga-actor
    cpp/actor.cpp cpp/director.hpp cpp/director.cpp cpp/requests.hpp cpp/requests.cpp
    "${PROJECT_SOURCE_DIR}/tests/clients/cpp/connections.cpp")
  postrider_test_flags(cpp-saga-actor)
  target_link_libraries(cpp-saga-actor PRIVATE
    postrider::app postrider_dep_json postrider_dep_pqxx postrider_dep_libpq
    postrider_dep_libmariadb postrider_dep_sqlite3 GTest::gmock)
endif()

# code_saga_test(<name> <language> <store> <driver> [PART <part>] <argument of unittest>...)
function(code_saga_test name language store driver)
  if(NOT store IN_LIST stores OR (language STREQUAL "cpp" AND NOT TARGET cpp-saga-actor))
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 4 arg "" "PART" "")
  if(language STREQUAL "cpp")  # This warning of the other clients is about jobs.
    list(REMOVE_ITEM arg_UNPARSED_ARGUMENTS successors_test)
  endif()
  add_test(NAME code_sagas.${name} WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
           COMMAND "${PROJECT_SOURCE_DIR}/tests/clients/with-drivers" -m unittest -v
                   ${arg_UNPARSED_ARGUMENTS})
  postrider_part("${arg_PART}" code_sagas.${name})
  set(variables
      CLIENT_LANGUAGE=${language} CLIENT_STORE=${store} CLIENT_DRIVER=${driver}
      "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}" "POSTRIDER=${PROJECT_BINARY_DIR}/bin/postrider"
      "PYTHONPATH=${PROJECT_SOURCE_DIR}/clients/python" PYTHONDONTWRITEBYTECODE=1)
  set_tests_properties(code_sagas.${name} PROPERTIES
    TIMEOUT 1200 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED "${language}_client;${store}"
    ENVIRONMENT "${variables}")
endfunction()

set(basics steps_test faults_test.LostAnswers outages_test.SlowUndos outages_test.Deadlines
           successors_test)
foreach(cell IN ITEMS
    python.postgres:sagas python.mysql:sagas python.sqlite:sagas python.mariadb:mariadb
    typescript.postgres typescript.mysql:sagas typescript.sqlite:sagas typescript.mariadb:mariadb
    go.mysql go.postgres:sagas go.sqlite:sagas go.mariadb:mariadb
    cpp.postgres cpp.mysql:sagas cpp.sqlite:sagas cpp.mariadb:mariadb)
  postrider_split_part(${cell} name part)
  string(REPLACE "." ";" pair ${name})
  code_saga_test(${name} ${pair} "" PART "${part}" ${basics})
  code_saga_test(${name}.faults ${pair} "" PART saga-faults
                 faults_test.Crashes faults_test.Frozen faults_test.Outages faults_test.Large)
  set(part sagas)
  if(name STREQUAL "python.sqlite")
    set(part "")
  endif()
  code_saga_test(${name}.operators ${pair} "" PART "${part}" operators_test)
endforeach()

foreach(cell IN ITEMS python.postgres python.mysql:sagas typescript.postgres:sagas
                      typescript.mysql:sagas go.postgres go.mysql cpp.postgres cpp.mysql:sagas)
  postrider_split_part(${cell} name part)
  string(REPLACE "." ";" pair ${name})
  code_saga_test(${name}.trips ${pair} "" PART "${part}" trips_test)
endforeach()
code_saga_test(python.postgres.drivers python postgres "" drivers_test)
foreach(store IN ITEMS postgres mysql)
  code_saga_test(python.${store}.sqlalchemy.trips python ${store} sqlalchemy PART sagas trips_test)
endforeach()

code_saga_test(cpp.postgres.native.trips cpp postgres native trips_test steps_test.EndOfTransaction)
foreach(name IN ITEMS cpp.postgres.native cpp.postgres.pqxx python.postgres.psycopg_pool
                      typescript.postgres.pg go.postgres.pgx)
  string(REPLACE "." ";" triple ${name})
  code_saga_test(${name}.kills ${triple} PART saga-faults kills_test)
endforeach()

# With a pool, PostgreSQL does not start a process for each turn.
code_saga_test(python.postgres.psycopg_pool python postgres psycopg_pool ${basics})

foreach(language IN ITEMS python typescript go)
  code_saga_test(${language}.sqlite.outage ${language} sqlite "" outages_test.Hundred)
endforeach()

foreach(cell IN ITEMS postgres:sagas mysql sqlite mariadb:mariadb)
  postrider_split_part(${cell} store part)
  code_saga_test(cpp.${store}.mixed cpp ${store} "" PART "${part}" cpp_test)
endforeach()
code_saga_test(cpp.sqlite.outage cpp sqlite "" PART sagas outages_test.Hundred)
code_saga_test(cpp.sqlite.generated cpp sqlite "" PART saga-seeds generated_test)

# A part sets POSTRIDER_TEST_FULL, with which generated_test takes many more seeds.
code_saga_test(python.sqlite.generated python sqlite "" generated_test)
code_saga_test(python.sqlite.released python sqlite "" released_test.Stored)
code_saga_test(python.sqlite.mixed_keys python sqlite "" mixed_keys_test)
foreach(name IN ITEMS python.postgres typescript.sqlite go.mysql)
  string(REPLACE "." ";" pair ${name})
  code_saga_test(${name}.generated ${pair} "" PART saga-seeds generated_test)
  code_saga_test(${name}.side_by_side ${pair} "" PART released released_test.SideBySide)
  code_saga_test(${name}.mixed_keys ${pair} "" PART released mixed_keys_test)
endforeach()

foreach(cell IN ITEMS postgres mysql sqlite:sagas mariadb:mariadb)
  postrider_split_part(${cell} store part)
  code_saga_test(views.${store} python ${store} "" PART "${part}" views_test)
endforeach()
foreach(cell IN ITEMS sqlite postgres:sagas mysql:sagas mariadb:mariadb)
  postrider_split_part(${cell} store part)
  code_saga_test(helpers.${store} python ${store} "" PART "${part}" python_test)
endforeach()
code_saga_test(shop.sqlite python sqlite "" shop_kills_test.Few)
code_saga_test(shop.postgres.thousand python postgres "" PART soak shop_kills_test.Thousand)

# The other drivers. tests/clients runs a saga on each of TypeScript's other adapters.
foreach(name IN ITEMS
    python.postgres.psycopg_async python.postgres.asyncpg python.postgres.sqlalchemy
    python.postgres.sqlalchemy_async python.postgres.sqlalchemy_psycopg2
    python.postgres.django python.mysql.sqlalchemy python.mariadb.django python.sqlite.django
    python.sqlite.sqlalchemy_async typescript.postgres.drizzle typescript.mysql.drizzle
    go.postgres.sql go.mariadb.gorm cpp.postgres.native)
  string(REPLACE "." ";" triple ${name})
  code_saga_test(${name} ${triple} PART sagas ${basics})
endforeach()
