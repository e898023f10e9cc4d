# The suite of guarantees: see README.md. The fixtures of tests/clients compile its applications.
postrider_test_folder()

if(NOT TARGET postrider_publisher_http OR NOT TARGET postrider_consumer_redis OR POSTRIDER_SANITIZE)
  return()
endif()
postrider_label_needs(guarantees cpp-actor)

set(stores sqlite)
if(TARGET postrider_store_postgres)
  list(APPEND stores postgres)
endif()
if(TARGET postrider_store_mariadb)
  list(APPEND stores mysql)
endif()

# guarantees_test(<name> <runner> <store> [PART <part>] <argument of unittest>...)
function(guarantees_test name runner store)
  if(NOT store IN_LIST stores OR (runner STREQUAL "cpp" AND NOT TARGET cpp-actor))
    return()
  endif()
  cmake_parse_arguments(PARSE_ARGV 3 arg "" "PART" "")
  add_test(NAME guarantees.${name} WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}"
           COMMAND "${PROJECT_SOURCE_DIR}/tests/clients/with-drivers" -m unittest ${arg_UNPARSED_ARGUMENTS})
  postrider_part("${arg_PART}" guarantees.${name})
  set(variables
      SUITE_RUNNER=${runner} CLIENT_STORE=${store}
      "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}" "POSTRIDER=${PROJECT_BINARY_DIR}/bin/postrider"
      "PYTHONPATH=${PROJECT_SOURCE_DIR}/clients/python" PYTHONDONTWRITEBYTECODE=1)
  set_tests_properties(guarantees.${name} PROPERTIES
    TIMEOUT 900 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED "${runner}_client;${store}"
    ENVIRONMENT "${variables}")
  if(arg_PART) # Each runs four cells at once, and several such tests together starve their handlers.
    set_property(TEST guarantees.${name} PROPERTY PROCESSORS 2)
  endif()
endfunction()

foreach(cell IN ITEMS program cpp python typescript go stdio:guarantees php:guarantees)
  postrider_split_part(${cell} runner part)
  guarantees_test(${runner}.sqlite ${runner} sqlite PART "${part}" cells_test)
endforeach()
guarantees_test(stdio.sqlite.messages stdio sqlite cells_test -k test_message_)
# Some of these cells cannot arise on SQLite.
guarantees_test(cpp.postgres.hung_messages cpp postgres cells_test -k message_hangs -k message_ignores)

# The Java client has no SQLite.
foreach(runner IN ITEMS program cpp python typescript go stdio php java)
  guarantees_test(${runner}.postgres ${runner} postgres PART guarantees cells_test)
  guarantees_test(${runner}.mysql ${runner} mysql PART guarantees-mysql cells_test)
endforeach()

guarantees_test(manual program sqlite manual_test)
