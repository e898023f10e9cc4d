# Copy this folder to start a project of your own.
cmake_minimum_required(VERSION 4.4)
project(orders LANGUAGES CXX)

set(POSTRIDER_GIT_URL "" CACHE STRING "Build Postrider from here, instead of using its package")
set(POSTRIDER_GIT_TAG main CACHE STRING "The tag or commit to build")
if(POSTRIDER_GIT_URL)
  include(FetchContent)
  FetchContent_Declare(postrider GIT_REPOSITORY ${POSTRIDER_GIT_URL} GIT_TAG ${POSTRIDER_GIT_TAG})
  FetchContent_MakeAvailable(postrider)
else()
  find_package(postrider 0.7 REQUIRED COMPONENTS app_postgres)
endif()

find_package(PkgConfig REQUIRED)
pkg_check_modules(PQXX REQUIRED IMPORTED_TARGET libpqxx)

add_executable(orders main.cpp schema.sql)
target_link_libraries(orders PRIVATE postrider::app_postgres PkgConfig::PQXX)
# main.cpp uses what every version of libpqxx has, and version 7.10 deprecates that.
target_compile_options(orders PRIVATE -Wno-deprecated-declarations)
