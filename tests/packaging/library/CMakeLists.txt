# The library as its users have it: installed, moved to another place, and used by projects that know
# nothing of this tree. Archives with sanitizers in them cannot be used by others.
postrider_test_folder()

if(POSTRIDER_SANITIZE OR NOT POSTRIDER_INSTALL OR NOT TARGET postrider
   OR NOT TARGET postrider_component_sqlite)
  return()
endif()

get_property(components GLOBAL PROPERTY POSTRIDER_BUILT_COMPONENTS)
foreach(component IN LISTS components)
  get_target_property(libraries postrider_component_${component} POSTRIDER_LIBRARIES)
  list(TRANSFORM libraries PREPEND postrider_)
  if(libraries)
    postrider_label_needs(packaging ${libraries})
  endif()
endforeach()

set(work "${CMAKE_CURRENT_BINARY_DIR}/work")
set_property(GLOBAL APPEND PROPERTY POSTRIDER_FIXTURE_FOLDERS "${work}")
list(JOIN components "," components_with_commas)

# package_test(<name> [PART <part>] <command>...) One command, after the installation.
function(package_test name)
  cmake_parse_arguments(arg "" "PART" "" ${ARGN})
  add_test(NAME package.${name} COMMAND ${arg_UNPARSED_ARGUMENTS})
  postrider_part("${arg_PART}" package.${name})
  set_tests_properties(package.${name} PROPERTIES TIMEOUT 900
                       FIXTURES_REQUIRED package)
  if(postrider_library_flag)
    set_property(TEST package.${name} APPEND PROPERTY ENVIRONMENT "CXXFLAGS=${postrider_library_flag}")
  endif()
endfunction()

# package_project(<name> <folder> [PART <part>] <option>... [TEST_COMMAND <command>...])
#
# Configures and builds a project of its own below `work`, and runs the command there.
function(package_project name folder)
  cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "TEST_COMMAND")
  if(arg_TEST_COMMAND)
    list(PREPEND arg_TEST_COMMAND --test-command)
  endif()
  package_test(${name}
    "${CMAKE_CTEST_COMMAND}" --build-and-test
    "${CMAKE_CURRENT_SOURCE_DIR}/${folder}" "${work}/${name}"
    --build-generator "${CMAKE_GENERATOR}"
    --build-options
    "-DCMAKE_PREFIX_PATH=${work}/prefix"
    "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}"
    "-DCMAKE_CXX_COMPILER_LAUNCHER=${CMAKE_CXX_COMPILER_LAUNCHER}"
    "-DCMAKE_COMPILE_WARNING_AS_ERROR=ON"
    ${arg_UNPARSED_ARGUMENTS}
    ${arg_TEST_COMMAND})
  set_tests_properties(package.${name} PROPERTIES PROCESSORS 2)
endfunction()

add_test(NAME package.install
  COMMAND "${CMAKE_COMMAND}" "-DSOURCE_DIR=${PROJECT_SOURCE_DIR}"
          "-DBUILD_DIR=${PROJECT_BINARY_DIR}" "-DWORK_DIR=${work}"
          -P "${CMAKE_CURRENT_SOURCE_DIR}/install.cmake")
add_test(NAME package.remove COMMAND "${CMAKE_COMMAND}" -E rm -r "${work}")
set_tests_properties(package.install PROPERTIES FIXTURES_SETUP package TIMEOUT 120)
set_tests_properties(package.remove PROPERTIES FIXTURES_CLEANUP package TIMEOUT 60)

package_test(the_tool_runs "${work}/prefix/bin/postrider" version)

# An application, once as CMake finds the library and once with a compiler and pkg-config alone.
package_project(an_application_by_find_package consumer TEST_COMMAND shop "${work}/empty-1")
package_test(an_application_by_pkg_config PART library
  /bin/sh "${CMAKE_CURRENT_SOURCE_DIR}/by_pkg_config.sh" "${work}/prefix" "${CMAKE_CXX_COMPILER}"
  "${CMAKE_CURRENT_SOURCE_DIR}/consumer/main.cpp" "${work}/shop"
  postrider-sqlite postrider-file postrider-relay sqlite3 -- "${work}/empty-2")

# The same application, with the library from a git repository. It must not need what only the
# program needs. The absence of optimisation keeps the build short.
package_test(git_repository PART library
  "${CMAKE_CURRENT_SOURCE_DIR}/make_repository.sh" "${PROJECT_SOURCE_DIR}" "${work}/repository")
set_tests_properties(package.git_repository PROPERTIES FIXTURES_SETUP repository)
package_project(an_application_by_fetch_content fetched PART library
  "-DPOSTRIDER_GIT_URL=file://${work}/repository" -DCMAKE_DISABLE_FIND_PACKAGE_CLI11=ON
  -DCMAKE_DISABLE_FIND_PACKAGE_spdlog=ON TEST_COMMAND shop "${work}/empty-3")
set_tests_properties(package.an_application_by_fetch_content
                     PROPERTIES FIXTURES_REQUIRED "package;repository")

package_test(an_application_by_conan PART library
  /bin/sh "${CMAKE_CURRENT_SOURCE_DIR}/by_conan.sh" "${PROJECT_SOURCE_DIR}" "${work}/conan")
set_tests_properties(package.an_application_by_conan PROPERTIES PROCESSORS 2 TIMEOUT 2400)

# The program of the README, with the lines of CMake that it shows.
if(TARGET example_first_app)
  package_project(the_program_of_the_readme ../../../examples/cpp/first_app PART library
    "-DPOSTRIDER_CHECKOUT=${PROJECT_SOURCE_DIR}"
    TEST_COMMAND "${CMAKE_COMMAND}" -E env "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}"
    "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support/python:${PROJECT_SOURCE_DIR}/tests/features/app"
    SHOP=shop "${POSTRIDER_PYTHON}" -B -m unittest first_app_test)
endif()

# The order service, with each way to get the library. What was built then places some orders.
if(TARGET example_orders)
  set(orders ../../../examples/cpp/orders PART library)
  set(place_orders
    TEST_COMMAND "${CMAKE_COMMAND}" -E env "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}"
    "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support/python:${PROJECT_SOURCE_DIR}/tests/features/app"
    ORDERS=orders "${POSTRIDER_PYTHON}" -B -m unittest orders_test.OnPostgres.test_it_runs_until_sigterm)
  set(without_others SQLITE MARIADB KAFKA NATS REDIS RABBITMQ HTTP)
  list(TRANSFORM without_others REPLACE ".+" "-DPOSTRIDER_WITH_\\0=OFF")
  package_project(the_order_service_by_find_package ${orders} ${place_orders})
  package_project(the_order_service_by_fetch_content ${orders}
    "-DPOSTRIDER_GIT_URL=file://${work}/repository" ${without_others} ${place_orders})
  set_property(TEST package.the_order_service_by_fetch_content
               APPEND PROPERTY FIXTURES_REQUIRED repository)
  foreach(way IN ITEMS find_package fetch_content)
    postrider_use_servers(package.the_order_service_by_${way} postgres)
  endforeach()
endif()

# The examples of the last release, as it has them. Those that need only SQLite also run.
if(TARGET example_orders AND TARGET example_order_service)
  package_project(the_examples_of_the_last_release released_examples PART last-release
    -DRELEASE=b3de753b "-DPYTHON=${POSTRIDER_PYTHON}" -DCMAKE_COMPILE_WARNING_AS_ERROR=OFF
    TEST_COMMAND "${CMAKE_COMMAND}" -E env "POSTRIDER_TEST_BUILD_DIR=${PROJECT_BINARY_DIR}"
    "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support/python:${PROJECT_SOURCE_DIR}/tests/features/app"
    "${CMAKE_CTEST_COMMAND}" --output-on-failure --no-tests=error)
endif()

# An optional library that is only half installed switches its feature off.
package_test(a_half_installed_library_switches_its_feature_off PART library
  "${CMAKE_COMMAND}" -E env "PKG_CONFIG_PATH=${CMAKE_CURRENT_SOURCE_DIR}/half_installed"
  "${CMAKE_COMMAND}" -S "${PROJECT_SOURCE_DIR}" -B "${work}/half_installed" -G "${CMAKE_GENERATOR}"
  "-DGTest_DIR=${CMAKE_CURRENT_SOURCE_DIR}/half_installed")
set_tests_properties(package.a_half_installed_library_switches_its_feature_off PROPERTIES
  PASS_REGULAR_EXPRESSION "NATS: OFF .libnats is incomplete.*TESTS: OFF .GoogleTest with gmock.*Build files have been written")

postrider_python_tests(dependencies_test Dependencies PART library)

# Every header alone, and every component in one program.
package_project(every_header_and_component_by_find_package everything PART library
  "-DCOMPONENTS=${components_with_commas}" TEST_COMMAND everything)
set(modules "")
foreach(component IN LISTS components)
  postrider_pkg_config_module(module ${component})
  list(APPEND modules ${module})
endforeach()
list(TRANSFORM components PREPEND -DWITH_ OUTPUT_VARIABLE definitions)
package_test(every_component_by_pkg_config PART library
  /bin/sh "${CMAKE_CURRENT_SOURCE_DIR}/by_pkg_config.sh" "${work}/prefix" "${CMAKE_CXX_COMPILER}"
  "${CMAKE_CURRENT_SOURCE_DIR}/everything/main.cpp" "${work}/everything" ${modules} --
  ${definitions})

# As a subdirectory the library has the same names.
package_test(a_subdirectory_has_the_same_targets PART library
  "${CMAKE_COMMAND}" -S "${CMAKE_CURRENT_SOURCE_DIR}/subdirectory" -B "${work}/subdirectory"
  -G "${CMAKE_GENERATOR}" "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}"
  "-DPOSTRIDER=${PROJECT_SOURCE_DIR}" "-DCOMPONENTS=${components_with_commas}")

# package_wish(<name> <regular expression> <option>...) What find_package answers.
function(package_wish name answer)
  package_project(${name} wishes ${ARGN})
  set_tests_properties(package.${name} PROPERTIES PASS_REGULAR_EXPRESSION "${answer}")
endfunction()

package_wish(an_unknown_component_is_named
  "there is no component 'sqlight'.*: outbox, relay, .*testing" -DWISH=sqlight)
package_wish(an_unknown_optional_component_stops_nobody
  "sqlight: FALSE, relay: TRUE" -DOPTIONAL_WISH=sqlight)
if("kafka" IN_LIST components)
  package_wish(a_component_brings_those_that_it_requires "kafka: TRUE" -DWISH=kafka)
endif()
package_wish(the_app_brings_every_backend "app: TRUE" -DWISH=app)
package_wish(the_app_comes_with_a_single_backend "app_sqlite: TRUE" -DWISH=app_sqlite)
package_wish(a_later_version_does_not_fit
  "compatible with requested version .0\\.99" -DVERSION=0.99)
package_wish(another_major_version_of_fmt_is_refused
  "built with fmt [0-9]+, and cannot link with fmt 99" -DOWN_FMT_VERSION=990100)
package_wish(a_missing_client_library_is_named_with_its_package
  "'sqlite' needs sqlite3, which is not found.*libsqlite3-dev" -DWISH=sqlite
  -DCMAKE_DISABLE_FIND_PACKAGE_SQLite3=ON)
set_tests_properties(package.a_missing_client_library_is_named_with_its_package
                     PROPERTIES ENVIRONMENT "PKG_CONFIG_LIBDIR=${work}/prefix/lib")

# Backends from outside of the tree against the installed suites.
package_project(outside_backends_build outside_backend PART library -DCMAKE_UNITY_BUILD=ON)
set_tests_properties(package.outside_backends_build PROPERTIES FIXTURES_SETUP outside_backends)

# package_suite(<name> <program> <argument>...)
function(package_suite name program)
  package_test(${name} PART library "${work}/outside_backends_build/${program}" ${ARGN})
  set_tests_properties(package.${name} PROPERTIES FIXTURES_REQUIRED "package;outside_backends")
endfunction()

package_suite(an_outside_publisher_passes_its_suite spool_test)
package_suite(an_outside_store_passes_its_suite wrapped_store_test)

# package_fault(<name> <program> <suite> <test that passes> <test that fails>)
#
# Of two tests of the suite, the fault must turn one red and leave the other green.
function(package_fault name program suite green red)
  package_suite(${name} ${program} "--gtest_filter=*.${green}/*:*.${red}/*")
  set_tests_properties(package.${name} PROPERTIES PASS_REGULAR_EXPRESSION
    "  PASSED  . 1 test\\..*FAILED  . 1 test, .*  FAILED  . Faulty/${suite}.${red}/.* 1 FAILED TEST")
endfunction()

package_fault(a_publisher_that_loses_messages_turns_the_suite_red faulty_spool_test
  PublisherConformance A_confirmed_message_has_arrived A_batch_arrives_whole)
package_fault(a_store_without_fencing_turns_the_suite_red faulty_store_test
  StoreConformance A_repeated_request_is_harmless A_lost_token_applies_nothing_of_the_request)
