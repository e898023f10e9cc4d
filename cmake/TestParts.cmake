# Where a test runs. It runs in `make test-all`, unless its declaration names one of tests/parts.txt.
# Then it has the label part:<name>, and only `make test-full` builds and runs it.

set(parts_file "${PROJECT_SOURCE_DIR}/tests/parts.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${parts_file}")
file(STRINGS "${parts_file}" POSTRIDER_PARTS REGEX "^[a-z]")
list(TRANSFORM POSTRIDER_PARTS REPLACE " .*" "")

# What cannot apply to a backend, as patterns of --gtest_filter. CTest does not get these tests.
set(skips_file "${PROJECT_SOURCE_DIR}/tests/golden/conformance_skips.txt")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${skips_file}")
file(STRINGS "${skips_file}" POSTRIDER_INAPPLICABLE_TESTS REGEX "^[A-Z][^ ]* [A-Z]")
list(TRANSFORM POSTRIDER_INAPPLICABLE_TESTS REPLACE "^(.+)/([^/]+) (.+)$" "\\1.\\3/\\2")

function(postrider_check_part part)
  if(NOT part IN_LIST POSTRIDER_PARTS)
    message(FATAL_ERROR "tests/parts.txt has no part '${part}'. Its parts are: ${POSTRIDER_PARTS}")
  endif()
endfunction()

# postrider_part(<part> <test>...)
#
# Puts tests of add_test into a part. An empty part leaves them in `make test-all`. The functions that
# declare tests call this for their argument PART.
function(postrider_part part)
  if(part)
    postrider_check_part(${part})
    # At the end of the folder, because until then the declaration may still replace the labels.
    cmake_language(EVAL CODE
      "cmake_language(DEFER CALL set_property TEST ${ARGN} APPEND PROPERTY LABELS part:${part})")
  endif()
endfunction()

# postrider_part_needs(<part> <target>...)
#
# Targets that only this part needs, so that `make test-all` does not build them.
function(postrider_part_needs part)
  postrider_check_part(${part})
  set_target_properties(${ARGN} PROPERTIES EXCLUDE_FROM_ALL ON)
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_LABEL_part_${part} ${ARGN})
endfunction()

# postrider_repeat_in_part(<part> <test> <command>...)
#
# Adds the test <test>/<part>, which has another command and all other properties of <test>.
function(postrider_repeat_in_part part test)
  add_test(NAME ${test}/${part} COMMAND ${ARGN})
  cmake_language(EVAL CODE
    "cmake_language(DEFER CALL postrider_copy_test_properties ${test} ${test}/${part})")
  postrider_part(${part} ${test}/${part})
endfunction()

function(postrider_copy_test_properties from to)
  foreach(property IN ITEMS ENVIRONMENT FIXTURES_REQUIRED LABELS RESOURCE_LOCK
                            SKIP_REGULAR_EXPRESSION SKIP_RETURN_CODE TIMEOUT WORKING_DIRECTORY)
    get_property(value TEST ${from} PROPERTY ${property})
    if(value)
      set_property(TEST ${to} PROPERTY ${property} "${value}")
    endif()
  endforeach()
endfunction()

# postrider_split_part(<name>[:<part>] <out_name> <out_part>)
#
# For the cells of a matrix of tests, such as `Postgres Mysql Mariadb:mariadb`.
function(postrider_split_part cell out_name out_part)
  string(REGEX MATCH "^([^:]+):?(.*)$" matched "${cell}")
  set(${out_name} "${CMAKE_MATCH_1}" PARENT_SCOPE)
  set(${out_part} "${CMAKE_MATCH_2}" PARENT_SCOPE)
endfunction()

# postrider_test_folder()
#
# Begins a folder of tests. Their labels are the words of its path: those in tests/features/jobs
# have `features` and `jobs`. The target tests_<label> builds what the folder adds to `all`.
macro(postrider_test_folder)
  file(RELATIVE_PATH POSTRIDER_LABELS "${PROJECT_SOURCE_DIR}/tests" "${CMAKE_CURRENT_SOURCE_DIR}")
  string(REGEX MATCHALL "[a-z_]+" POSTRIDER_LABELS "${POSTRIDER_LABELS}")
  cmake_language(DEFER CALL postrider_label_folder)
endmacro()

function(postrider_label_folder)
  get_directory_property(tests TESTS)
  set_property(TEST ${tests} APPEND PROPERTY LABELS ${POSTRIDER_LABELS})
  set_property(GLOBAL APPEND PROPERTY POSTRIDER_ALL_LABELS ${POSTRIDER_LABELS})
  get_directory_property(targets BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(excluded ${target} EXCLUDE_FROM_ALL)
    if(NOT excluded)
      postrider_label_needs("${POSTRIDER_LABELS}" ${target})
    endif()
  endforeach()
  if(NOT "unit" IN_LIST POSTRIDER_LABELS)
    postrider_label_needs("${POSTRIDER_LABELS}" test_tools)
  endif()
endfunction()

# postrider_label_needs(<labels> <target>...)
#
# Adds targets of another folder to tests_<label>. Those that this build lacks are left out.
function(postrider_label_needs labels)
  foreach(label IN LISTS labels)
    set_property(GLOBAL APPEND PROPERTY POSTRIDER_LABEL_${label} ${ARGN})
  endforeach()
endfunction()

# postrider_target_of(<name> <target>...)
#
# Adds a target that builds those of the others that exist.
function(postrider_target_of name)
  add_custom_target(${name})
  foreach(target IN LISTS ARGN)
    if(TARGET ${target})
      add_dependencies(${name} ${target})
    endif()
  endforeach()
endfunction()

# postrider_add_label_targets()
#
# Adds tests_<label> for each label, tests_quick for tests/quick.txt, and tests_part_<part> for what
# a part needs besides `all`. It is called last, when all targets are known.
function(postrider_add_label_targets)
  # The programs that CTest's fixtures and the Python tests start.
  postrider_target_of(test_tools
    postrider postrider-manual chaos-proxy mariadb-supervisor postgres-supervisor rabbitmq-supervisor)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS tests/quick.txt)
  file(STRINGS tests/quick.txt quick REGEX "^[a-z]")
  string(REPLACE " " ";" quick "${quick}")
  postrider_target_of(tests_quick test_tools ${quick})
  list(TRANSFORM POSTRIDER_PARTS PREPEND part_ OUTPUT_VARIABLE parts)
  get_property(labels GLOBAL PROPERTY POSTRIDER_ALL_LABELS)
  list(REMOVE_DUPLICATES labels)
  foreach(label IN LISTS labels parts)
    get_property(targets GLOBAL PROPERTY POSTRIDER_LABEL_${label})
    postrider_target_of(tests_${label} ${targets})
  endforeach()
endfunction()
