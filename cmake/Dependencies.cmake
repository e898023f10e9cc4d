# Third-party libraries, each behind one target `postrider_dep_<name>`, so that no other file here
# knows how a library is found. Client libraries of backends are optional, the rest is required.
#
#   postrider_library(config SOURCES toml_file.cpp PRIVATE_DEPENDS postrider_dep_toml)

# A parent project links our static libraries and with them the targets below, from a directory
# that would not see them otherwise.
set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)
include(LinkedLibraries)
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)

set(postrider_missing "")

# postrider_linked_dependency(<name>)
#
# A library that programs with our archives link: see LinkedLibraries.cmake. When it is not there it
# is noted as missing and reported with all the others.
#
#   postrider_linked_dependency(fmt)
function(postrider_linked_dependency name)
  postrider_find_linked_library(${name})
  if(NOT TARGET postrider_dep_${name})
    set(postrider_missing ${postrider_missing} ${name} PARENT_SCOPE)
  endif()
endfunction()

# postrider_dependency(<name> <target> [HEADER_ONLY])
#
# Makes postrider_dep_<name> stand for <target>. A HEADER_ONLY library is compiled into our archives,
# and whoever links them does not need it.
#
#   find_package(CLI11 QUIET)
#   postrider_dependency(cli11 CLI11::CLI11 HEADER_ONLY)
function(postrider_dependency name target)
  if(TARGET ${target})
    add_library(postrider_dep_${name} INTERFACE IMPORTED GLOBAL)
    target_link_libraries(postrider_dep_${name} INTERFACE ${target})
    set_property(TARGET postrider_dep_${name} PROPERTY POSTRIDER_HEADER_ONLY "${ARGN}")
  else()
    set(postrider_missing ${postrider_missing} ${name} PARENT_SCOPE)
  endif()
endfunction()

# postrider_is_usable(<out> <target> <header> <expression>)
#
# Sets <out> to whether a program with that header and expression compiles and links. A library can
# be found although it is half installed, for example when its pkg-config file is there and its
# headers are not. Only success is cached, so the next configure run notices a repaired library.
function(postrider_is_usable out target header expression)
  string(MAKE_C_IDENTIFIER "POSTRIDER_USABLE_${header}" known)
  if(NOT ${known})
    try_compile(works SOURCE_FROM_CONTENT check.cpp
                "#include <${header}>\nint main() { (void)${expression}; }\n"
                LINK_LIBRARIES ${target} NO_CACHE)
    set(${known} ${works} CACHE INTERNAL "")
  endif()
  if(${known})
    set(${out} ON PARENT_SCOPE)
  else()
    set(${out} OFF PARENT_SCOPE)
  endif()
endfunction()

# postrider_backend_option(<NAME> <linked library> <header> <expression>)
#
# Declares POSTRIDER_WITH_<NAME> = AUTO|ON|OFF and sets POSTRIDER_HAS_<NAME> to what came of it.
# AUTO builds the backend when its client library is there; ON makes a missing library an error.
# The expression uses the newest part of the library that the backend needs.
#
#   postrider_backend_option(SQLITE sqlite3 sqlite3.h "sqlite3_changes64(nullptr)")
function(postrider_backend_option name dependency header expression)
  set(POSTRIDER_WITH_${name} AUTO CACHE STRING "Build the backend: AUTO, ON or OFF")
  set_property(CACHE POSTRIDER_WITH_${name} PROPERTY STRINGS AUTO ON OFF)
  set(wanted "${POSTRIDER_WITH_${name}}")
  if(NOT wanted MATCHES "^(AUTO|ON|OFF)$")
    message(FATAL_ERROR "POSTRIDER_WITH_${name} is '${wanted}'; it must be AUTO, ON or OFF.")
  endif()

  set(has OFF)
  set(why "switched off")
  if(NOT wanted STREQUAL "OFF")
    postrider_find_linked_library(${dependency})
    postrider_linked_library(${dependency} row)
    set(why "${row_module} was not found; the Debian package is ${row_debian}")
    if(TARGET postrider_dep_${dependency})
      postrider_is_usable(has postrider_dep_${dependency} "${header}" "${expression}")
      set(why "${row_module} is incomplete or too old; the Debian package is ${row_debian}")
    endif()
    if(NOT has AND wanted STREQUAL "ON")
      list(APPEND postrider_missing ${dependency})
    endif()
  endif()
  set(POSTRIDER_HAS_${name} ${has} PARENT_SCOPE)
  set(postrider_why_no_${name} "${why}" PARENT_SCOPE)
  set(postrider_missing ${postrider_missing} PARENT_SCOPE)
endfunction()

postrider_backend_option(POSTGRES libpq libpq-fe.h "PQenterPipelineMode(nullptr)")
postrider_backend_option(MARIADB libmariadb mysql.h "mariadb_connection(nullptr)")
postrider_backend_option(SQLITE sqlite3 sqlite3.h "sqlite3_changes64(nullptr)")
postrider_backend_option(KAFKA rdkafka librdkafka/rdkafka.h "rd_kafka_rebalance_protocol(nullptr)")
postrider_backend_option(NATS libnats nats/nats.h "jsOptions_Init(nullptr)")
postrider_backend_option(REDIS hiredis hiredis/hiredis.h "redisReaderCreate()")
# rabbitmq-c moved its headers in 0.12, and this header of ours knows both places.
postrider_backend_option(RABBITMQ rabbitmq "${PROJECT_SOURCE_DIR}/src/connectors/amqp/amqp_client.hpp"
                         "amqp_ssl_socket_get_context(nullptr)")
postrider_backend_option(HTTP curl curl/curl.h "curl_easy_setopt(nullptr, CURLOPT_QUICK_EXIT, 1L)")

# Without it, a mail address with an international domain needs a server with SMTPUTF8.
postrider_find_linked_library(idn2)

postrider_linked_dependency(fmt)
postrider_linked_dependency(openssl)
postrider_linked_dependency(date)
find_package(nlohmann_json QUIET)
postrider_dependency(json nlohmann_json::nlohmann_json HEADER_ONLY)
# CMake 3.30 dropped its own module for Boost in favour of the package's configuration file.
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW)
endif()
find_package(Boost 1.74 QUIET)
postrider_dependency(boost Boost::headers HEADER_ONLY)
# Before 1.81, Beast's own string_view does not convert to the standard one.
if(TARGET postrider_dep_boost AND Boost_VERSION VERSION_LESS 1.81)
  target_compile_definitions(postrider_dep_boost INTERFACE BOOST_BEAST_USE_STD_STRING_VIEW)
endif()

# Only the component `app` and the program need these.
set(POSTRIDER_HAS_APP ON)
foreach(name IN ITEMS spdlog toml prometheus)
  postrider_find_linked_library(${name})
  if(NOT TARGET postrider_dep_${name})
    postrider_linked_library(${name} row)
    set(POSTRIDER_HAS_APP OFF)
    set(postrider_why_no_APP "${row_module} was not found; the Debian package is ${row_debian}")
    if(NOT POSTRIDER_BUILD_PROGRAM)
      break() # A parent project gets no targets for libraries that nothing uses.
    endif()
    list(APPEND postrider_missing ${name})
  endif()
endforeach()

if(POSTRIDER_BUILD_PROGRAM)
  find_package(CLI11 QUIET)
  postrider_dependency(cli11 CLI11::CLI11 HEADER_ONLY)
endif()

if(postrider_missing)
  list(JOIN postrider_missing ", " missing)
  message(FATAL_ERROR "Libraries not found: ${missing}.\n"
                      "Run `scripts/install-deps run build`. It installs them on Debian, and "
                      "lists the packages on other systems.")
endif()

set(POSTRIDER_HAS_EXAMPLES OFF)
set(postrider_why_no_EXAMPLES "switched off")
if(POSTRIDER_BUILD_EXAMPLES)
  set(POSTRIDER_HAS_EXAMPLES ${POSTRIDER_HAS_SQLITE})
  set(postrider_why_no_EXAMPLES "they need the SQLite backend")
endif()

# Without GoogleTest the product still builds. scripts/run-tests fails when there are no tests.
set(POSTRIDER_HAS_TESTS OFF)
set(postrider_why_no_TESTS "switched off")
if(POSTRIDER_BUILD_TESTS AND NOT POSTRIDER_BUILD_PROGRAM)
  set(postrider_why_no_TESTS "they need POSTRIDER_BUILD_PROGRAM")
elseif(POSTRIDER_BUILD_TESTS)
  # Debian splits GoogleTest into two packages, and the first is found without the second.
  find_package(GTest QUIET)
  if(TARGET GTest::gmock AND TARGET GTest::gtest_main)
    postrider_is_usable(POSTRIDER_HAS_TESTS GTest::gmock gmock/gmock.h "testing::InitGoogleMock()")
  endif()
  set(postrider_why_no_TESTS
      "GoogleTest with gmock was not found; `scripts/install-deps test` installs it")
endif()

if(POSTRIDER_HAS_TESTS)
  include(GoogleTest)
  # Only the tests of <postrider/pqxx.hpp>, a header-only adapter, need libpqxx.
  pkg_check_modules(POSTRIDER_PQXX QUIET IMPORTED_TARGET GLOBAL libpqxx)
  if(POSTRIDER_PQXX_FOUND)
    postrider_is_usable(has_pqxx PkgConfig::POSTRIDER_PQXX pqxx/connection "pqxx::connection()")
    if(has_pqxx)
      postrider_dependency(pqxx PkgConfig::POSTRIDER_PQXX)
    endif()
  endif()
endif()

# postrider_print_summary()
#
# Says at the end of a configure run what will be built, and why the rest will not.
function(postrider_print_summary)
  message(STATUS "Postrider ${PROJECT_VERSION}, ${CMAKE_BUILD_TYPE}, "
                 "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
  foreach(name IN ITEMS POSTGRES MARIADB SQLITE KAFKA NATS REDIS RABBITMQ HTTP APP EXAMPLES TESTS)
    if(POSTRIDER_HAS_${name})
      message(STATUS "  ${name}: ON")
    else()
      message(STATUS "  ${name}: OFF (${postrider_why_no_${name}})")
    endif()
  endforeach()
  if(POSTRIDER_SANITIZE)
    message(STATUS "  sanitizers: ${POSTRIDER_SANITIZE}")
  endif()
endfunction()
