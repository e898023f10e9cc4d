# The two promises to users of a release: their programs keep working, and their data opens whole.
# The folder of each release holds what that release wrote; record.py explains how it is made.
if(NOT COMMAND postrider_python_test)
  return()
endif()

postrider_python_tests(interface_test Interface cli)
# `make test` migrates the last release's databases, and one of each earlier release.
set(quick_databases Sqlite.7 Sqlite.18 Sqlite.18_works_before_it_is_migrated Postgres.13 Postgres.18
                    Mysql.18)
foreach(class Sqlite Postgres Mysql Mariadb)
  string(TOLOWER ${class} store)
  string(REPLACE mysql mariadb library postrider_store_${store})
  foreach(schema 7 13 18)
    if(NOT TARGET ${library} OR "${class}.${schema}" STREQUAL "Mysql.7") # That release had no MySQL.
      continue()
    endif()
    foreach(case ${schema} ${schema}_works_before_it_is_migrated)
      set(part databases)
      if("${class}.${case}" IN_LIST quick_databases)
        set(part "")
      elseif(store STREQUAL "mariadb")
        set(part mariadb)
      endif()
      set(name databases_test.${class}.test_the_database_of_schema_${case})
      postrider_python_test(${name} cli PART ${part})
      if(NOT store STREQUAL "sqlite")
        set_tests_properties(${name} PROPERTIES FIXTURES_REQUIRED ${store})
      endif()
    endforeach()
  endforeach()
endforeach()
if(TARGET postrider_store_postgres)
  postrider_python_test(busy_upgrade_test.Small jobs)
  postrider_python_test(busy_upgrade_test.Million jobs PART soak)
  set_tests_properties(busy_upgrade_test.Small busy_upgrade_test.Million
                       PROPERTIES FIXTURES_REQUIRED postgres)
  set_tests_properties(busy_upgrade_test.Million PROPERTIES TIMEOUT 1800)
endif()
get_directory_property(tests TESTS)
set_property(TEST ${tests} APPEND PROPERTY ENVIRONMENT "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/operate")

# released_clients(<commit> <language> <store> <part> [all])
#
# The client of a release runs its own tests against today's program and schema.
function(released_clients commit language store part)
  string(JOIN "." name released_clients ${commit} ${language} ${store} ${ARGN})
  add_test(NAME ${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run-clients" "${PROJECT_BINARY_DIR}"
                                ${commit} ${language} ${store} ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS clients TIMEOUT 900 FIXTURES_REQUIRED ${store})
  postrider_part("${part}" ${name})
endfunction()

if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb AND NOT POSTRIDER_SANITIZE)
  postrider_label_needs(clients postrider mariadb-supervisor postgres-supervisor)
  foreach(language python typescript go)
    released_clients(bb27d10e ${language} postgres "")
    released_clients(bb27d10e ${language} postgres released all)
    released_clients(d68ef79 ${language} postgres released)
    foreach(store sqlite mysql mariadb)
      released_clients(bb27d10e ${language} ${store} released)
      released_clients(d68ef79 ${language} ${store} released)
    endforeach()
  endforeach()
endif()

if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb)
  add_executable(record-inbox EXCLUDE_FROM_ALL record_inbox.cpp)
  postrider_compile_flags(record-inbox)
  target_include_directories(record-inbox PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  target_link_libraries(record-inbox PRIVATE
    postrider::relay postrider::sqlite postrider::postgres postrider::mariadb
    postrider_dep_libmariadb postrider_dep_libpq postrider_dep_sqlite3)
  set_target_properties(record-inbox PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")
endif()
