cmake_minimum_required(VERSION 4.4)
set(postrider_parent_version "${CMAKE_PROJECT_VERSION}")
project(postrider VERSION 0.8.0
        DESCRIPTION "Reliable events and jobs out of a SQL database"
        LANGUAGES CXX C)

# CMake gives our version to a parent project that has none.
if(NOT PROJECT_IS_TOP_LEVEL AND postrider_parent_version STREQUAL "")
  foreach(part IN ITEMS "" _MAJOR _MINOR _PATCH _TWEAK)
    unset(CMAKE_PROJECT_VERSION${part} CACHE)
  endforeach()
endif()

if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
   OR (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "Postrider needs GCC 16 or Clang 22, but ${CMAKE_CXX_COMPILER} has the version "
                      "${CMAKE_CXX_COMPILER_VERSION}. Name a newer compiler in the variable CXX, and "
                      "use a new build folder.")
endif()

# Only the library is for macOS too.
set(postrider_everything OFF)
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  set(postrider_everything ${PROJECT_IS_TOP_LEVEL})
elseif(NOT CMAKE_SYSTEM_NAME STREQUAL "Darwin")
  message(FATAL_ERROR "Postrider does not support ${CMAKE_SYSTEM_NAME}. Use its container image, or a "
                      "Linux virtual machine such as WSL 2.")
elseif(POSTRIDER_BUILD_PROGRAM)
  message(FATAL_ERROR "The program postrider runs on Linux only. Use its container image, or build "
                      "only the C++ library with -DPOSTRIDER_BUILD_PROGRAM=OFF.")
else()
  message(STATUS "Postrider's library has been compiled for macOS, but has never been run on it.")
  foreach(backend IN ITEMS MARIADB KAFKA NATS REDIS RABBITMQ HTTP)
    set(POSTRIDER_WITH_${backend} OFF CACHE STRING "Build the backend: AUTO, ON or OFF")
  endforeach()
endif()

# A parent project (FetchContent, add_subdirectory) gets the libraries and nothing else, and builds
# only those that it links.
option(POSTRIDER_BUILD_PROGRAM "Build the program postrider" ${postrider_everything})
option(POSTRIDER_BUILD_EXAMPLES "Build the examples, and with them the demo" ${postrider_everything})
option(POSTRIDER_BUILD_TESTS "Build the tests and the benchmarks" ${postrider_everything})
option(POSTRIDER_INSTALL "Let `cmake --install` install Postrider" ${PROJECT_IS_TOP_LEVEL})

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # There are none, and scanned files stay out of unity builds.
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
endif()

# A parent project does not edit our files, and compiling them in groups is several times faster.
if(NOT PROJECT_IS_TOP_LEVEL AND NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 16)
endif()

# Modules are loaded by their paths, because a parent project may have its own with these names.
if(POSTRIDER_INSTALL OR PROJECT_IS_TOP_LEVEL)
  include("${CMAKE_ROOT}/Modules/GNUInstallDirs.cmake") # It writes to the cache, which a parent shares.
endif()
include(cmake/StandardLibrary.cmake)
include(cmake/BuildSpeed.cmake)
include(cmake/CompilerFlags.cmake)
include(cmake/Dependencies.cmake)
include(cmake/EmbedSql.cmake)
include(cmake/Targets.cmake)
include(cmake/Package.cmake)

# In the order in which they depend on each other, so that a folder may ask `if(TARGET ...)` about
# the ones above it.
set(postrider_folders
    src/base
    src/values
    src/schedule
    src/core
    src/service
    src/store/common
    src/store/sql
    src/client
    src/tables
    src/engine
    src/saga
    src/store/adoption
    src/store/sqlite
    src/store/postgres
    src/store/mariadb
    src/connectors/common
    src/connectors/http
    src/runner/common
    src/runner/thread
    src/runner/process
    src/runner/exec
    src/runner/stdio
    src/runner/http)
# Connectors are found by their folders, and leave themselves out if they lack a library.
file(GLOB found RELATIVE "${PROJECT_SOURCE_DIR}" CONFIGURE_DEPENDS src/connectors/*/CMakeLists.txt)
list(TRANSFORM found REPLACE "/CMakeLists.txt$" "")
list(APPEND postrider_folders ${found})
list(REMOVE_DUPLICATES postrider_folders)
if(POSTRIDER_HAS_APP)
  list(APPEND postrider_folders
       src/config/spec src/registry src/config src/observe src/runtime src/application)
endif()
if(POSTRIDER_BUILD_PROGRAM)
  list(APPEND postrider_folders
       src/checker
       src/admin
       src/receive
       src/cli
       src/daemon
       src/features
       src/program)
endif()
list(APPEND postrider_folders packaging)

if(NOT POSTRIDER_HAS_RELAY)
  list(REMOVE_ITEM postrider_folders src/schedule src/core src/tables src/engine src/saga
       src/store/adoption)
endif()

# A backend whose client library is missing or switched off is not built.
if(NOT POSTRIDER_HAS_POSTGRES)
  list(REMOVE_ITEM postrider_folders src/store/postgres)
endif()
if(NOT POSTRIDER_HAS_MARIADB)
  list(REMOVE_ITEM postrider_folders src/store/mariadb)
endif()
if(NOT POSTRIDER_HAS_SQLITE)
  list(REMOVE_ITEM postrider_folders src/store/sqlite)
endif()
if(NOT POSTRIDER_HAS_HTTP)
  list(REMOVE_ITEM postrider_folders src/runner/http)
endif()

if(POSTRIDER_HAS_EXAMPLES)
  list(APPEND postrider_folders examples/cpp)
endif()
if(POSTRIDER_HAS_TESTS)
  enable_testing()
  include(cmake/TestParts.cmake)
  include(cmake/PythonTests.cmake)
  list(APPEND postrider_folders tests bench)
endif()

set(postrider_on_demand "")
if(NOT PROJECT_IS_TOP_LEVEL AND NOT POSTRIDER_INSTALL AND NOT POSTRIDER_BUILD_PROGRAM)
  set(postrider_on_demand EXCLUDE_FROM_ALL)
endif()
foreach(folder IN LISTS postrider_folders)
  add_subdirectory(${folder} ${postrider_on_demand})
endforeach()

if(POSTRIDER_HAS_TESTS)
  postrider_add_label_targets()
endif()
postrider_print_summary()
