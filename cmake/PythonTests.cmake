# Tests that use the program from outside. They are in Python, so that they share no code with it.
# Each runs in the folder of its declaration, and can import the modules of tests/support/python.

set(POSTRIDER_PYTHON "${PROJECT_SOURCE_DIR}/build/python/bin/python3") # from scripts/fetch-python

function(postrider_add_unittest test name modules)
  cmake_parse_arguments(PARSE_ARGV 3 arg "" "PART;AGAIN_IN" "FIXTURES")
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "${test}: unexpected arguments: ${arg_UNPARSED_ARGUMENTS}")
  endif()
  set(command "${PROJECT_SOURCE_DIR}/tests/support/run-unittest" "${POSTRIDER_PYTHON}" -B -m unittest -v ${name})
  add_test(NAME ${test} COMMAND ${command} WORKING_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  postrider_part("${arg_PART}" ${test})
  if(arg_AGAIN_IN)
    postrider_repeat_in_part(${arg_AGAIN_IN} ${test} ${command})
  endif()
  set_tests_properties(${test} PROPERTIES
    TIMEOUT 600 SKIP_REGULAR_EXPRESSION "OK \\(skipped=" SKIP_RETURN_CODE 77
    FIXTURES_REQUIRED "${arg_FIXTURES}"
    ENVIRONMENT "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR};PYTHONPATH=${PROJECT_SOURCE_DIR}/${modules}")
  if(NOT TARGET postrider OR NOT POSTRIDER_HAS_SQLITE OR NOT POSTRIDER_HAS_HTTP
     OR (name MATCHES "Postgres" AND NOT POSTRIDER_HAS_POSTGRES))
    set_tests_properties(${test} PROPERTIES DISABLED ON)
  endif()
endfunction()

# postrider_python_test(<module>[.<class>[.<method>]] [FIXTURES <fixture>...]
#                       [PART <part> | AGAIN_IN <part>])
#
# AGAIN_IN is for a test that does more when POSTRIDER_TEST_FULL is set, as it is in every part.
function(postrider_python_test name)
  postrider_add_unittest(${name} ${name} tests/support/python ${ARGN})
endfunction()

# postrider_database_test(<module>.On<database>[.<method>] [PART <part>])
#
# A test of servers.py, which gets the shared server that its class names.
function(postrider_database_test name)
  postrider_python_test(${name} ${ARGN})
  if(name MATCHES "\\.OnMysql")
    postrider_use_mysql(${name})
  elseif(name MATCHES "\\.On(Postgres|Mariadb)")
    string(TOLOWER ${CMAKE_MATCH_1} fixture)
    postrider_use_servers(${name} ${fixture})
  endif()
  # MariaDB rebuilds its graph of all roles at each change of one.
  if(name MATCHES "^(grants|identity|orm|watch)_test.OnMariadb|OnMariadb.*own_outbox")
    set_property(TEST ${name} PROPERTY RESOURCE_LOCK mariadb_roles)
  endif()
endfunction()

function(postrider_for_each_method declare module class)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${module}.py)
  file(STRINGS ${module}.py definitions REGEX "^    def test_")
  list(REMOVE_DUPLICATES definitions)  # A subclass may override a test.
  foreach(definition IN LISTS definitions)
    string(REGEX MATCH "test_[A-Za-z0-9_]+" method "${definition}")
    cmake_language(CALL ${declare} ${module}.${class}.${method} ${ARGN})
  endforeach()
endfunction()

# postrider_python_tests(<module> <class> [PART <part>])
# postrider_database_tests(<module> <class> [PART <part>])
#
# One test of CTest for each method of the module's one class.
function(postrider_python_tests)
  postrider_for_each_method(postrider_python_test ${ARGN})
endfunction()

function(postrider_database_tests)
  postrider_for_each_method(postrider_database_test ${ARGN})
endfunction()

# postrider_protocol_test(<name> <fixture>... [PART <part> | AGAIN_IN <part>])
#
# A test with long-lived handlers, which imports the modules of tests/clients/protocol.
function(postrider_protocol_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "PART;AGAIN_IN" "")
  postrider_add_unittest(protocol.${name} ${name} tests/clients/protocol
                         PART ${arg_PART} AGAIN_IN ${arg_AGAIN_IN})
  postrider_use_servers(protocol.${name} ${arg_UNPARSED_ARGUMENTS})
endfunction()
