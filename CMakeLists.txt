cmake_minimum_required(VERSION 3.25)
project(postrider VERSION 0.1.0
        DESCRIPTION "Reliable events and jobs out of a SQL database"
        LANGUAGES CXX C)

# A parent project (FetchContent, add_subdirectory) gets the libraries and nothing else.
option(POSTRIDER_BUILD_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(POSTRIDER_BUILD_EXAMPLES "Build the examples, and with them the demo" ${PROJECT_IS_TOP_LEVEL})
option(POSTRIDER_INSTALL "Let `cmake --install` install Postrider" ${PROJECT_IS_TOP_LEVEL})

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

list(APPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/cmake")
include(GNUInstallDirs)
include(CompilerFlags)
include(Dependencies)
include(EmbedSql)
include(Targets)
include(Package)

# In the order in which they depend on each other, so that a folder may ask `if(TARGET ...)` about
# the ones above it.
set(postrider_folders
    src/base
    src/values
    src/schedule
    src/core
    src/engine
    src/saga
    src/store/common
    src/store/memory
    src/store/sqlite
    src/store/postgres
    src/broker/amqp
    src/store/mariadb
    src/publisher/common
    src/consumer/common
    src/publisher/memory
    src/publisher/file
    src/publisher/amqp
    src/consumer/amqp
    src/broker/kafka
    src/publisher/kafka
    src/consumer/kafka
    src/publisher/http
    src/publisher/telegram
    src/broker/common
    src/consumer/pull
    src/broker/nats
    src/publisher/nats
    src/consumer/nats
    src/broker/redis
    src/publisher/redis
    src/consumer/redis
    src/runner/common
    src/runner/thread
    src/runner/process
    src/runner/exec
    src/runner/http
    src/checker
    src/verify
    src/simulation
    src/registry
    src/config
    src/observe
    src/admin
    src/maintenance
    src/cli
    packaging)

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
if(NOT POSTRIDER_HAS_KAFKA)
  list(FILTER postrider_folders EXCLUDE REGEX "/kafka$")
endif()
if(NOT POSTRIDER_HAS_NATS)
  list(REMOVE_ITEM postrider_folders src/broker/nats src/publisher/nats src/consumer/nats)
endif()
if(NOT POSTRIDER_HAS_REDIS)
  list(REMOVE_ITEM postrider_folders src/broker/redis src/publisher/redis src/consumer/redis)
endif()
if(NOT POSTRIDER_HAS_RABBITMQ)
  list(REMOVE_ITEM postrider_folders src/broker/amqp src/publisher/amqp src/consumer/amqp)
endif()
if(NOT POSTRIDER_HAS_HTTP)
  list(REMOVE_ITEM postrider_folders src/publisher/http src/publisher/telegram)
endif()

if(POSTRIDER_BUILD_EXAMPLES)
  list(APPEND postrider_folders examples)
endif()
if(POSTRIDER_HAS_TESTS)
  enable_testing()
  list(APPEND postrider_folders tests bench)
endif()

# The list is the plan; a folder joins the build when its CMakeLists.txt arrives.
foreach(folder IN LISTS postrider_folders)
  if(EXISTS "${PROJECT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()

if(PROJECT_IS_TOP_LEVEL)
  postrider_header_check()
endif()
postrider_print_summary()
