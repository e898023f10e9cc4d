# Takes the C++ examples of the commit RELEASE from git, and builds them with the installed library.
# Their own CMakeLists.txt is a part of Postrider's build, so this file names their sources again.
cmake_minimum_required(VERSION 4.4)
project(released_examples LANGUAGES CXX)
enable_testing()

set(RELEASE "" CACHE STRING "The commit of the release")
set(PYTHON "" CACHE FILEPATH "The interpreter of the tests")
execute_process(COMMAND git archive --output "${PROJECT_BINARY_DIR}/examples.tar" ${RELEASE} examples/cpp
                WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}/../../../.." COMMAND_ERROR_IS_FATAL ANY)
file(ARCHIVE_EXTRACT INPUT "${PROJECT_BINARY_DIR}/examples.tar" DESTINATION "${PROJECT_BINARY_DIR}")
set(examples "${PROJECT_BINARY_DIR}/examples/cpp")

find_package(postrider CONFIG REQUIRED COMPONENTS app memory runners)
find_package(nlohmann_json REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(DRIVERS REQUIRED IMPORTED_TARGET libpq sqlite3)

file(GLOB sources "${examples}/common/*.cpp")
add_library(common STATIC ${sources})
target_include_directories(common PUBLIC "${examples}")
target_compile_definitions(common PRIVATE BOOST_BEAST_USE_STD_STRING_VIEW)
target_link_libraries(common PUBLIC
  postrider::app postrider::memory postrider::runners nlohmann_json::nlohmann_json PkgConfig::DRIVERS)

foreach(name IN ITEMS coroutines delivery demo dual_write first_app flaky_broker jobs order_saga
                      order_service outbox shop)
  file(GLOB sources "${examples}/${name}/*.cpp")
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE common)
endforeach()
# This one is a project of its own.
add_subdirectory("${examples}/orders" orders)

foreach(name IN ITEMS coroutines demo dual_write flaky_broker jobs outbox)
  add_test(NAME ${name} COMMAND ${name})
endforeach()
file(MAKE_DIRECTORY "${PROJECT_BINARY_DIR}/sagas")
add_test(NAME order_saga COMMAND order_saga "${PROJECT_BINARY_DIR}/sagas")
add_test(NAME first_app COMMAND "${CMAKE_COMMAND}" -E env "SHOP=$<TARGET_FILE:first_app>"
                                "${PYTHON}" -B -m unittest first_app_test)
