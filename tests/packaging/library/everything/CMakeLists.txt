# Every installed header alone, and every component in one program.
cmake_minimum_required(VERSION 4.4)
project(everything LANGUAGES CXX)

set(COMPONENTS "" CACHE STRING "The components of the installation, with commas")
string(REPLACE "," ";" components "${COMPONENTS}")
find_package(postrider CONFIG REQUIRED COMPONENTS ${components} testing)

add_executable(everything main.cpp)
list(TRANSFORM components PREPEND postrider:: OUTPUT_VARIABLE targets)
list(TRANSFORM components PREPEND WITH_ OUTPUT_VARIABLE definitions)
target_link_libraries(everything PRIVATE ${targets})
target_compile_definitions(everything PRIVATE ${definitions})

# An application may be a shared library, which needs every archive to be position-independent.
get_target_property(archive postrider::base LOCATION)
cmake_path(GET archive PARENT_PATH library_dir)
file(GLOB archives "${library_dir}/libpostrider_*.a")
file(CONFIGURE OUTPUT plugin.cpp CONTENT "")
add_library(plugin SHARED "${PROJECT_BINARY_DIR}/plugin.cpp")
target_link_options(plugin PRIVATE LINKER:-z,text,--whole-archive ${archives} LINKER:--no-whole-archive)

# The headers see the prefix, GoogleTest and libpqxx, and no other folder of ours.
get_target_property(include_dir postrider::base INTERFACE_INCLUDE_DIRECTORIES)
file(GLOB_RECURSE headers RELATIVE "${include_dir}" "${include_dir}/postrider/*.hpp")
if(NOT headers)
  message(FATAL_ERROR "No header is installed in ${include_dir}.")
endif()
find_package(PkgConfig REQUIRED)
pkg_check_modules(PQXX QUIET IMPORTED_TARGET libpqxx)
if(NOT PQXX_FOUND)
  list(REMOVE_ITEM headers postrider/pqxx.hpp postrider/app/pqxx.hpp)
endif()
set(sources "")
foreach(header IN LISTS headers)
  set(source "${PROJECT_BINARY_DIR}/headers/${header}.cpp")
  # Twice, so that a missing include guard is noticed.
  file(CONFIGURE OUTPUT "${source}" CONTENT "#include <@header@>\n#include <@header@>\n" @ONLY)
  list(APPEND sources "${source}")
endforeach()
add_library(headers OBJECT ${sources})
target_compile_options(headers PRIVATE -Wall -Wextra -Wpedantic -Wconversion -Wshadow)
target_link_libraries(headers PRIVATE postrider::outbox GTest::gtest
                                      $<TARGET_NAME_IF_EXISTS:PkgConfig::PQXX>)
# Their warnings count.
set_target_properties(headers PROPERTIES NO_SYSTEM_FROM_IMPORTED ON)
