# The two promises to users of a release: their programs keep working, and their data opens whole.
# The folder of each release holds what that release wrote; record.py explains how it is made.
if(NOT COMMAND postrider_python_test)
  return()
endif()

postrider_python_tests(interface_test Interface cli)
foreach(cell Sqlite Postgres Mysql Mariadb:mariadb)
  postrider_split_part(${cell} class part)
  string(TOLOWER ${class} store)
  string(REPLACE mysql mariadb library postrider_store_${store})
  if(TARGET ${library})
    postrider_python_test(databases_test.${class} cli PART ${part})
    if(NOT store STREQUAL "sqlite")
      set_tests_properties(databases_test.${class} PROPERTIES FIXTURES_REQUIRED ${store})
    endif()
  endif()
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

# The clients of the last release run their own tests against today's program and schema.
if(TARGET postrider_store_postgres AND TARGET postrider_store_mariadb AND NOT POSTRIDER_SANITIZE)
  postrider_label_needs(clients postrider mariadb-supervisor postgres-supervisor)
  foreach(language python typescript go)
    foreach(cell postgres sqlite:clients mysql:clients mariadb:mariadb)
      postrider_split_part(${cell} store part)
      add_test(NAME released_clients.${language}.${store}
               COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/run-clients" "${PROJECT_BINARY_DIR}" ${language} ${store})
      set_tests_properties(released_clients.${language}.${store} PROPERTIES
        LABELS clients TIMEOUT 600 FIXTURES_REQUIRED ${store})
      postrider_part("${part}" released_clients.${language}.${store})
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
