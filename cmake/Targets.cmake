# One function per kind of target. Each hides what is the same for all targets of its kind, so that
# a folder's CMakeLists.txt says only what the folder holds and what it may use.
#
# Wherever a function takes names of targets, a bare name is one of ours: `core` is postrider::core.
# A name with `::` or with the prefix `postrider_` is taken as it is: GTest::gmock,
# postrider_dep_fmt.

# Sets <out> to the full names of the given targets.
function(postrider_resolve_targets out)
  set(resolved "")
  foreach(name IN LISTS ARGN)
    if(name MATCHES "::" OR name MATCHES "^postrider_")
      list(APPEND resolved ${name})
    else()
      # With `::` a misspelt name is an error at configure time and not a -l flag for the linker.
      list(APPEND resolved postrider::${name})
    endif()
  endforeach()
  set(${out} ${resolved} PARENT_SCOPE)
endfunction()

# Splits targets into those that a program with our archives links too, and libraries that were
# compiled into these archives and are not to be found again on the machine of an application.
function(postrider_split_header_only out_linked out_header_only)
  set(linked "")
  set(header_only "")
  foreach(target IN LISTS ARGN)
    get_target_property(is_header_only ${target} POSTRIDER_HEADER_ONLY)
    if(is_header_only)
      list(APPEND header_only ${target})
    else()
      list(APPEND linked ${target})
    endif()
  endforeach()
  set(${out_linked} ${linked} PARENT_SCOPE)
  set(${out_header_only} ${header_only} PARENT_SCOPE)
endfunction()

# Parses the keywords of the functions below into arg_<KEYWORD> and refuses anything else, as an
# ignored argument is a source file that is silently not built.
macro(postrider_parse function one_value multi_value)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "${one_value}" "${multi_value}")
  if(arg_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "${function}(${name}): unexpected arguments: ${arg_UNPARSED_ARGUMENTS}")
  endif()
  if(NOT arg_SOURCES AND NOT arg_SUBJECTS)
    message(FATAL_ERROR "${function}(${name}): SOURCES is missing")
  endif()
endmacro()

# What all libraries below src/ are compiled with. <level> is empty, or a lower optimisation.
function(postrider_library_flags target level)
  postrider_compile_flags(${target})
  postrider_harden(${target})
  target_compile_features(${target} PUBLIC cxx_std_23)
  # Applications link the archives into shared libraries too. Nobody replaces our functions at load
  # time, so the compiler may still inline them.
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  target_compile_options(${target} PRIVATE $<$<NOT:$<PLATFORM_ID:Darwin>>:-fno-semantic-interposition>)
  if(level)
    postrider_optimize_less(${target} ${level})
  endif()
endfunction()

# postrider_library(<name> [OPTIMIZE <level>] SOURCES <file>... [DEPENDS <target>...]
#                   [PRIVATE_DEPENDS <target>...] [SUBJECTS <folder>...])
#
# The library of one folder below src/: target postrider_<name>, alias postrider::<name>. <name> is
# the folder with `/` replaced by `_`. A connector has up to three libraries:
# broker_<folder>, publisher_<folder> and consumer_<folder>. DEPENDS are libraries that the folder's
# own headers include, PRIVATE_DEPENDS those that only its .cpp files include. OPTIMIZE is for code
# that does not run for each event: see postrider_optimize_less. SUBJECTS are subfolders that call
# postrider_subject, each after those that it uses.
#
# Includes name the folder ("store/sqlite/sqlite_store.hpp") and compile only when the target
# depends on that folder: instead of src/, which would open all folders to everybody, each library
# publishes an include path of its own that holds nothing but a link to its folder.
#
#   # src/store/sqlite/CMakeLists.txt
#   postrider_library(store_sqlite
#     SOURCES sqlite_store.cpp sqlite_errors.cpp
#     DEPENDS base store_common
#     PRIVATE_DEPENDS postrider_dep_sqlite3 postrider_dep_fmt)
function(postrider_library name)
  postrider_parse(postrider_library "OPTIMIZE" "SOURCES;SUBJECTS;DEPENDS;PRIVATE_DEPENDS")

  file(RELATIVE_PATH folder "${PROJECT_SOURCE_DIR}/src" "${CMAKE_CURRENT_SOURCE_DIR}")
  string(REPLACE "/" "_" expected_name "${folder}")
  string(REGEX REPLACE "^connectors_" "(broker|publisher|consumer)_" expected_name "${expected_name}")
  string(REGEX REPLACE "^(registry|application)$" "\\1(_[a-z0-9]+)?" expected_name "${expected_name}")
  if(NOT name MATCHES "^${expected_name}$" AND NOT folder STREQUAL "connectors/common")
    message(FATAL_ERROR "postrider_library(${name}): the library of the folder src/${folder} "
                        "must be called ${expected_name}")
  endif()

  set(target postrider_${name})
  add_library(${target} STATIC ${arg_SOURCES})
  add_library(postrider::${name} ALIAS ${target})
  if(POSTRIDER_OPTIMIZE_ONLY AND NOT name IN_LIST POSTRIDER_OPTIMIZE_ONLY)
    set(arg_OPTIMIZE -Og)
  endif()
  postrider_library_flags(${target} "${arg_OPTIMIZE}")
  postrider_precompile_for(${target} "${arg_OPTIMIZE}" ${arg_DEPENDS} ${arg_PRIVATE_DEPENDS})

  set(root "${PROJECT_BINARY_DIR}/include_roots/${name}")
  cmake_path(GET folder PARENT_PATH parent)
  file(MAKE_DIRECTORY "${root}/${parent}")
  file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}" "${root}/${folder}" SYMBOLIC)
  target_include_directories(${target} PUBLIC "$<BUILD_INTERFACE:${root}>"
                                              "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>")
  # See postrider_compile_flags: a header that is found below the root is in truth below src/.
  target_compile_options(${target} INTERFACE "$<BUILD_INTERFACE:-fmacro-prefix-map=${root}/=src/>"
                                   PRIVATE "-fmacro-prefix-map=${root}/=src/")

  postrider_resolve_targets(public_targets ${arg_DEPENDS})
  postrider_resolve_targets(private_targets ${arg_PRIVATE_DEPENDS})
  postrider_split_header_only(public_targets public_headers ${public_targets})
  postrider_split_header_only(private_targets private_headers ${private_targets})
  target_link_libraries(${target} PUBLIC ${public_targets} "$<BUILD_INTERFACE:${public_headers}>"
                                  PRIVATE ${private_targets} "$<BUILD_INTERFACE:${private_headers}>")
  # For Package.cmake, which tells applications what to link.
  set_property(TARGET ${target} PROPERTY POSTRIDER_LINKS ${public_targets} ${private_targets})

  set(library ${name})
  set(earlier_subjects "")
  foreach(subject IN LISTS arg_SUBJECTS)
    include(${subject}/CMakeLists.txt)
    list(APPEND earlier_subjects ${subject})
  endforeach()
endfunction()

# postrider_adapter(<name> <backend's library> SOURCES <file>... PRIVATE_DEPENDS <target>...)
#
# An archive that offers one backend to the registry or to `App`; see src/registry/linked.hpp. It is
# installed with the component app_<the backend's component>.
function(postrider_adapter name backend)
  postrider_library(${name} OPTIMIZE -Og ${ARGN} ${backend})
  set(flag "-Wl,--undefined=postrider_link_${name}")
  if(APPLE)
    set(flag "-Wl,-u,_postrider_link_${name}")
  endif()
  target_link_libraries(postrider_${name} INTERFACE ${flag})
  set_target_properties(postrider_${name} PROPERTIES POSTRIDER_LINK_FLAG ${flag})
  set_property(TARGET postrider_${backend} APPEND PROPERTY POSTRIDER_ADAPTERS ${name})
endfunction()

# postrider_optional_adapters(<library> <backend>...)
#
# Names the adapters to which a library refers weakly. Apple's linker must be told that they may be
# missing.
function(postrider_optional_adapters library)
  if(APPLE)
    list(TRANSFORM ARGN PREPEND "-Wl,-U,_postrider_link_${library}_" OUTPUT_VARIABLE flags)
    target_link_libraries(postrider_${library} INTERFACE ${flags})
    set_property(TARGET postrider_${library} PROPERTY POSTRIDER_LINK_FLAG ${flags})
  endif()
endfunction()

# postrider_subject(<name> [USES <subject>...] SOURCES <file>...)
#
# Adds a subfolder's C++ and SQL to the library that lists it in SUBJECTS. USES are the other
# subjects whose headers it includes; scripts/lint-tree compares them with the includes.
#
#   # src/core/worker/CMakeLists.txt
#   postrider_subject(worker USES failure jobs SOURCES worker_core.hpp worker_core.cpp)
function(postrider_subject name)
  postrider_parse(postrider_subject "" "USES;SOURCES")
  foreach(used IN LISTS arg_USES)
    if(NOT used IN_LIST earlier_subjects)
      message(FATAL_ERROR "${name} uses ${used}, so list that first in the SUBJECTS of ${library}. "
                          "If they use each other, move what they share into a third subject.")
    endif()
  endforeach()
  foreach(file IN LISTS arg_SOURCES)
    if(file MATCHES "[.]sql$")
      postrider_embed_sql(${library} FILES ${name}/${file})
    else()
      target_sources(postrider_${library} PRIVATE ${name}/${file})
    endif()
  endforeach()
endfunction()

# postrider_executable(<name> SOURCES <file>... [DEPENDS <target>...])
#
# A program that users run. It is built as bin/<name> in the build folder, and installed.
#
#   # src/program/CMakeLists.txt
#   postrider_executable(postrider SOURCES main.cpp DEPENDS program)
function(postrider_executable name)
  postrider_parse(postrider_executable "" "SOURCES;DEPENDS")
  add_executable(${name} ${arg_SOURCES})
  postrider_compile_flags(${name})
  postrider_harden(${name})
  postrider_resolve_targets(targets ${arg_DEPENDS})
  target_link_libraries(${name} PRIVATE ${targets})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")
  if(POSTRIDER_INSTALL)
    install(TARGETS ${name} RUNTIME COMPONENT runtime)
  endif()
endfunction()

# What code with GoogleTest in it is compiled with. Optimising its macros and parsing its headers
# again for each file would be most of a build's time, and finds nothing: the libraries under test
# keep the compiler and the flags of the preset.
function(postrider_test_flags target)
  postrider_compile_flags(${target})
  target_compile_options(${target} PRIVATE -O0 $<$<CONFIG:RelWithDebInfo>:-g0>)
  if(NOT target STREQUAL "postrider_test_marks" AND NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM postrider_test_marks)
  endif()
  target_include_directories(${target} PUBLIC "${PROJECT_SOURCE_DIR}/tests"
                                              "${PROJECT_SOURCE_DIR}/include")
  target_compile_definitions(
    ${target} PRIVATE "POSTRIDER_TEST_SOURCE_DIR=\"${PROJECT_SOURCE_DIR}\""
                      "POSTRIDER_TEST_PYTHON=\"${POSTRIDER_PYTHON}\""
                      "POSTRIDER_TEST_BIN_DIR=\"${PROJECT_BINARY_DIR}/bin\"")
endfunction()

# postrider_test_library(<name> SOURCES <file>... [DEPENDS <target>...])
#
# What several test programs share, compiled once. It may use GoogleTest, and holds no tests.
#
#   # tests/support/CMakeLists.txt
#   postrider_test_library(test_program SOURCES program.hpp program.cpp)
function(postrider_test_library name)
  postrider_parse(postrider_test_library "" "SOURCES;DEPENDS")
  set(target postrider_${name})
  add_library(${target} STATIC EXCLUDE_FROM_ALL ${arg_SOURCES})
  add_library(postrider::${name} ALIAS ${target})
  postrider_test_flags(${target})
  postrider_resolve_targets(targets ${arg_DEPENDS})
  target_link_libraries(${target} PUBLIC ${targets} GTest::gmock)
endfunction()

# postrider_optimized_test_library(<name> SOURCES <file>... [DEPENDS <target>...])
#
# Test code in which tests spend their time, such as the simulator. It has the compiler and the flags
# of the product, with -O1 in every release build, and does not use GoogleTest.
function(postrider_optimized_test_library name)
  postrider_parse(postrider_optimized_test_library "" "SOURCES;DEPENDS")
  set(target postrider_${name})
  add_library(${target} STATIC EXCLUDE_FROM_ALL ${arg_SOURCES})
  add_library(postrider::${name} ALIAS ${target})
  set(POSTRIDER_TEST_CLANG "") # See postrider_compile_flags.
  postrider_library_flags(${target} -O1)
  postrider_precompile_for(${target} -O1 ${arg_DEPENDS})
  target_include_directories(${target} PUBLIC "${PROJECT_SOURCE_DIR}/tests")
  postrider_resolve_targets(targets ${arg_DEPENDS})
  target_link_libraries(${target} PUBLIC ${targets})
endfunction()

# postrider_suite(<name> SOURCES <file>... [DEPENDS <target>...])
#
# A conformance suite that the test program of each backend links and instantiates. An OBJECT
# library, because from a static one the linker takes only what somebody calls, and nobody calls a
# test. For the same reason it must be named in the DEPENDS of the test program itself: objects are
# not handed on through another library.
#
#   # tests/conformance/CMakeLists.txt
#   postrider_suite(store_conformance SOURCES store_claim_suite.cpp DEPENDS base)
function(postrider_suite name)
  postrider_parse(postrider_suite "" "SOURCES;DEPENDS")
  set(target postrider_${name})
  add_library(${target} OBJECT ${arg_SOURCES})
  add_library(postrider::${name} ALIAS ${target})
  postrider_test_flags(${target})
  postrider_resolve_targets(targets ${arg_DEPENDS})
  target_link_libraries(${target} PUBLIC ${targets} GTest::gmock)
endfunction()

# postrider_test(<name> [PART <part> [FOR <pattern>...]] SOURCES <file>...
#                [DEPENDS <target>...] [PROPERTIES <property> <value>...])
#
# A GoogleTest program whose tests are known to CTest one by one, under the labels of its
# folder. A test may run for 300 s; PROPERTIES are CTest's and can say otherwise.
# Includes start at tests/: "conformance/store_suite.hpp". Two macros say where things are:
# POSTRIDER_TEST_SOURCE_DIR (the root of the tree: scenarios, golden files) and
# POSTRIDER_TEST_BIN_DIR (where the built postrider is).
#
#   # tests/stores/CMakeLists.txt
#   postrider_test(sqlite_store_test
#     SOURCES sqlite_store_test.cpp
#     DEPENDS store_sqlite store_conformance
#     PROPERTIES RUN_SERIAL ON)
#
# With PART, that part of `make test-full` builds and runs the program. With FOR, it runs only the
# tests that match one of these patterns of --gtest_filter, and `make test-all` runs the others.
#
# With ONE_PROCESS ON the program is a single test of CTest: for tests that share what is slow to
# make, and for properties whose values are lists, which the discovery cannot pass on.
function(postrider_test name)
  postrider_parse(postrider_test "ONE_PROCESS;PART" "SOURCES;DEPENDS;PROPERTIES;FOR")
  add_executable(${name} ${arg_SOURCES})
  postrider_test_flags(${name})
  postrider_resolve_targets(targets ${arg_DEPENDS})
  # Objects: from an archive the linker would leave out what nobody calls.
  target_link_libraries(${name} PRIVATE ${targets} postrider_test_marks GTest::gmock
                                        GTest::gtest_main)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
  list(JOIN arg_FOR ":" in_part)
  set(own_part "")
  if(arg_FOR)
    postrider_check_part("${arg_PART}")
  else()
    set(own_part "${arg_PART}")
  endif()
  if(own_part)
    postrider_part_needs(${own_part} ${name})
  endif()

  if(arg_ONE_PROCESS)
    if(arg_FOR)
      add_test(NAME ${name} COMMAND ${name} "--gtest_filter=-${in_part}")
      postrider_repeat_in_part(${arg_PART} ${name} ${name} "--gtest_filter=${in_part}")
    else()
      add_test(NAME ${name} COMMAND ${name})
      postrider_part("${own_part}" ${name})
    endif()
    set_tests_properties(${name} PROPERTIES TIMEOUT 600)
    return()
  endif()
  list(TRANSFORM POSTRIDER_LABELS PREPEND "LABELS;" OUTPUT_VARIABLE labels)
  set(properties ${labels} TIMEOUT 300 ${arg_PROPERTIES})
  if(arg_FOR)
    postrider_discover_tests(${name} "" "*" "${in_part}" ${properties})
    postrider_discover_tests(${name} ${arg_PART} "${in_part}" "" ${properties})
  else()
    postrider_discover_tests(${name} "${own_part}" "*" "" ${properties})
  endif()
  # CTest has this test in the place of a program that is not built.
  set(script "${CMAKE_CURRENT_BINARY_DIR}/${name}_not_built.cmake")
  list(TRANSFORM own_part REPLACE ".+" "LABELS part:\\0")
  file(CONFIGURE OUTPUT "${script}" CONTENT
       "set_tests_properties(${name}_NOT_BUILT PROPERTIES ${labels} ${own_part})\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${script}")
endfunction()

# postrider_discover_tests(<program> <part> <wanted> <unwanted> <property> <value>...)
#
# PRE_TEST asks the program for its tests when CTest starts: a program that cannot even start then
# fails as a test, and does not break the build of everything else. CTest sets properties by name:
# without the prefix, programs that share a suite would overwrite each other's fixtures.
function(postrider_discover_tests program part wanted unwanted)
  list(APPEND unwanted ${POSTRIDER_INAPPLICABLE_TESTS})
  list(JOIN unwanted ":" unwanted)
  if(part)
    list(APPEND ARGN LABELS part:${part})
  endif()
  gtest_discover_tests(${program} DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60
                       TEST_PREFIX "${program}/" TEST_FILTER "${wanted}-${unwanted}"
                       TEST_LIST ${part}${program}_TESTS PROPERTIES ${ARGN})
endfunction()
