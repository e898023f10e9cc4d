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
  find_package(postrider 0.7 REQUIRED COMPONENTS postgres app_postgres)
endif()

find_package(PkgConfig REQUIRED)
pkg_check_modules(PQXX REQUIRED IMPORTED_TARGET libpqxx)

# Code that only writes needs no App. This library hides its symbols, and also those of Postrider.
add_library(orders_domain SHARED domain.hpp domain.cpp)
set_target_properties(orders_domain PROPERTIES CXX_VISIBILITY_PRESET hidden)
target_link_libraries(orders_domain PRIVATE postrider::postgres PUBLIC PkgConfig::PQXX)
target_link_options(orders_domain PRIVATE $<$<PLATFORM_ID:Linux>:LINKER:--exclude-libs,ALL>)
# domain.cpp uses what every version of libpqxx has, and version 7.10 deprecates that.
target_compile_options(orders_domain PRIVATE -Wno-deprecated-declarations)

add_executable(orders main.cpp schema.sql)
target_link_libraries(orders PRIVATE orders_domain postrider::app_postgres)
