# What find_package says to a wish.
cmake_minimum_required(VERSION 4.4)
project(wishes LANGUAGES CXX)

set(VERSION 0.1 CACHE STRING "The version that is asked for")
set(WISH relay CACHE STRING "A component that must be there")
set(OPTIONAL_WISH outbox CACHE STRING "A component that may be there")
if(OWN_FMT_VERSION)
  file(WRITE "${PROJECT_BINARY_DIR}/fmt/base.h" "#define FMT_VERSION ${OWN_FMT_VERSION}\n")
  add_library(fmt INTERFACE)
  add_library(fmt::fmt ALIAS fmt)
  target_include_directories(fmt INTERFACE "$<BUILD_INTERFACE:${PROJECT_BINARY_DIR}>")
endif()
find_package(postrider ${VERSION} CONFIG REQUIRED COMPONENTS ${WISH}
             OPTIONAL_COMPONENTS ${OPTIONAL_WISH})
message(STATUS "${OPTIONAL_WISH}: ${postrider_${OPTIONAL_WISH}_FOUND}, "
               "${WISH}: ${postrider_${WISH}_FOUND}")
