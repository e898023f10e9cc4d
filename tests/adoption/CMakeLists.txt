# Postrider in an application that exists already: its outbox table, its ORM and its pooler. The
# tests use the harness of tests/operate and the servers of tests/security.
if(NOT COMMAND postrider_python_tests)
  return()
endif()

postrider_python_test(first_pages_test.Coverage cli)
postrider_python_test(first_pages_test.OnSqlite cli)

set(databases Sqlite)
if(POSTRIDER_HAS_POSTGRES)
  list(APPEND databases Postgres)
  postrider_python_test(pooler_test.OnPostgres process)
  postrider_python_test(managed_server_test.OnPostgres cli)
  postrider_python_test(first_pages_test.OnPostgres cli)
  if(POSTRIDER_HAS_RABBITMQ)
    postrider_python_test(first_pages_test.WithRabbitmq cli)
    postrider_use_servers(first_pages_test.WithRabbitmq postgres rabbitmq)
  endif()
endif()
if(POSTRIDER_HAS_MARIADB)
  list(APPEND databases Mariadb Mysql)
endif()

foreach(database IN LISTS databases)
  postrider_python_test(orm_test.On${database} cli)
  if(POSTRIDER_FULL_TESTS OR database MATCHES "Sqlite|Postgres")
    postrider_python_test(adoption_test.On${database} cli)
  else()
    # Migrating takes long on these servers, so only the cases with SQL of their own run by default.
    foreach(case IN ITEMS open_transactions_neither_block_the_relay_nor_lose_rows
                          a_trigger_forwards_rows_that_are_deleted_at_once
                          rows_are_deleted_when_that_is_allowed)
      postrider_python_test(adoption_test.On${database}.test_${case} cli)
    endforeach()
  endif()
  if(POSTRIDER_FULL_TESTS OR database STREQUAL "Postgres")
    postrider_python_test(adoption_kill_test.On${database} process)
  endif()
  if(POSTRIDER_FULL_TESTS OR NOT database STREQUAL "Mysql")
    postrider_python_test(python_recipes_test.On${database} cli)
  endif()
  if(POSTRIDER_FULL_TESTS)
    postrider_python_test(other_recipes_test.On${database} cli)
  endif()
endforeach()

get_directory_property(tests TESTS)
foreach(test IN LISTS tests)
  set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT
               "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/operate:${PROJECT_SOURCE_DIR}/tests/security")
  if(POSTRIDER_FULL_TESTS)
    set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT POSTRIDER_FULL_TESTS=1)
  endif()
  if(test MATCHES "OnMysql")
    postrider_use_mysql(${test})
  elseif(test MATCHES "On(Postgres|Mariadb)")
    string(TOLOWER ${CMAKE_MATCH_1} fixture)
    postrider_use_servers(${test} ${fixture})
  endif()
  # MariaDB rebuilds its graph of all roles at each change of one.
  if(test STREQUAL "orm_test.OnMariadb")
    set_property(TEST ${test} PROPERTY RESOURCE_LOCK mariadb_roles)
  endif()
endforeach()

# Runs a test program again through PgBouncer in transaction mode, as pooled/<program>.
function(postrider_test_pooled program label filter)
  if(TARGET ${program})
    add_test(NAME pooled/${program} COMMAND ${program} "--gtest_filter=${filter}")
    set_tests_properties(pooled/${program} PROPERTIES
      LABELS ${label} TIMEOUT 900 ENVIRONMENT POSTRIDER_TEST_POOLED=1)
    postrider_use_servers(pooled/${program} ${ARGN})
  endif()
endfunction()

if(POSTRIDER_FULL_TESTS)
  postrider_test_pooled(postgres_store_test conformance * postgres)
  postrider_test_pooled(postgres_job_store_test jobs *Conformance* postgres)
  postrider_test_pooled(relay_kill_servers_test process * postgres rabbitmq)
else()
  postrider_test_pooled(postgres_store_test conformance
                        *lease*/defaults:*connection*/defaults:*settled*/defaults postgres)
endif()
