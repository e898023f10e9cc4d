# Third-party libraries, each behind one target `postrider_dep_<name>`, so that no other file here
# knows how a library is found. A component is left out if one of its libraries is missing.
#
#   postrider_library(config SOURCES toml_file.cpp PRIVATE_DEPENDS postrider_dep_toml)

include("${CMAKE_CURRENT_LIST_DIR}/LinkedLibraries.cmake")

# postrider_find_libraries(<out> <name>...)
#
# Finds rows of LinkedLibraries.cmake, and appends those that are missing to the list <out>.
function(postrider_find_libraries out)
  foreach(name IN LISTS ARGN)
    postrider_find_linked_library(${name} GLOBAL)
    if(NOT TARGET postrider_dep_${name})
      list(APPEND ${out} ${name})
    elseif(name MATCHES "^(json|utfcpp|boost|cli11)$")
      # It is compiled into our archives, and whoever links them does not need it.
      set_property(TARGET postrider_dep_${name} PROPERTY POSTRIDER_HEADER_ONLY ON)
    endif()
  endforeach()
  set(${out} "${${out}}" PARENT_SCOPE)
endfunction()

# Sets <out> to whether the target is, or links, something that exists only in this build, so that
# try_compile cannot use it. That is a library which the parent project has yet to build, or an alias.
function(postrider_is_built_here out target)
  set(built OFF)
  string(REGEX REPLACE "^[$]<(LINK_ONLY|BUILD_INTERFACE):(.*)>$" "\\2" target "${target}")
  if(TARGET "${target}" AND NOT target IN_LIST ARGN)
    get_target_property(imported ${target} IMPORTED)
    get_target_property(aliased ${target} ALIASED_TARGET)
    get_property(links TARGET ${target} PROPERTY INTERFACE_LINK_LIBRARIES)
    if(aliased OR NOT imported)
      set(built ON)
    endif()
    foreach(link IN LISTS links)
      if(NOT built)
        postrider_is_built_here(built "${link}" ${target} ${ARGN})
      endif()
    endforeach()
  endif()
  set(${out} ${built} PARENT_SCOPE)
endfunction()

# postrider_is_usable(<out> <target> <header> <expression>)
#
# Sets <out> to whether a program with that header and expression compiles and links. A library can
# be found although it is half installed, for example when its pkg-config file is there and its
# headers are not. Only success is cached, so the next configure run notices a repaired library.
function(postrider_is_usable out target header expression)
  string(MAKE_C_IDENTIFIER "POSTRIDER_USABLE_${header}" known)
  postrider_is_built_here(trusted ${target})
  if(NOT trusted AND NOT ${known})
    try_compile(works SOURCE_FROM_CONTENT check.cpp
                "#include <${header}>\nint main() { (void)${expression}; }\n"
                LINK_LIBRARIES ${target} NO_CACHE)
    set(${known} ${works} CACHE INTERNAL "")
  endif()
  if(trusted OR ${known})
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
    postrider_find_linked_library(${dependency} GLOBAL)
    postrider_linked_library(${dependency} row)
    set(why "${row_module} was not found; the Debian package is ${row_debian}")
    if(TARGET postrider_dep_${dependency})
      if(name STREQUAL "MARIADB")
        # Its package may name only the folder above the headers.
        postrider_headers_of(folders ${dependency} mariadb/mariadb_rpl.h mysql/mariadb_rpl.h)
        list(TRANSFORM folders REPLACE "/[^/]+$" "")
        target_include_directories(postrider_dep_${dependency} INTERFACE ${folders})
      endif()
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

# A parent project may use the targets of these packages too. Those of the later ones stay in this
# directory, where they cannot collide with targets that the parent defines afterwards.
set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)
find_package(Threads REQUIRED)
set(postrider_missing "")
set(postrider_missing_for_RELAY "")
postrider_find_libraries(postrider_missing fmt openssl json)
postrider_find_libraries(postrider_missing_for_RELAY boost)
set(postrider_missing_for_APP "")
if(CMAKE_DISABLE_FIND_PACKAGE_spdlog AND NOT TARGET spdlog::spdlog)
  list(APPEND postrider_missing_for_APP spdlog) # Parent projects leave the App out in this way.
else()
  postrider_find_libraries(postrider_missing_for_APP spdlog)
endif()
set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL OFF)
postrider_find_libraries(postrider_missing utfcpp)
postrider_find_libraries(postrider_missing_for_RELAY absl)
list(PREPEND postrider_missing_for_APP ${postrider_missing_for_RELAY})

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
postrider_find_linked_library(idn2 GLOBAL)

if(TARGET postrider_dep_boost)
  # Before 1.81, Beast's own string_view does not convert to the standard one.
  postrider_version_of(boost_version boost BOOST_VERSION boost/version.hpp)
  if(boost_version AND boost_version LESS 108100)
    target_compile_definitions(postrider_dep_boost INTERFACE BOOST_BEAST_USE_STD_STRING_VIEW)
  endif()
  # Where a parent project builds Boost, each of its libraries has its own include path.
  foreach(library IN ITEMS Boost::container Boost::unordered Boost::beast)
    postrider_is_built_here(built ${library})
    if(built)
      target_link_libraries(postrider_dep_boost INTERFACE ${library})
    endif()
  endforeach()
endif()

# A parent project gets no targets for libraries that nothing uses.
foreach(name IN ITEMS toml prometheus)
  postrider_locate_library(target ${name})
  if(NOT target)
    list(APPEND postrider_missing_for_APP ${name})
  elseif(NOT postrider_missing_for_APP)
    postrider_find_linked_library(${name} GLOBAL)
  endif()
endforeach()

foreach(part IN ITEMS RELAY APP)
  postrider_describe_libraries(missing ${postrider_missing_for_${part}})
  string(COMPARE EQUAL "${missing}" "" POSTRIDER_HAS_${part})
  set(postrider_why_no_${part} "not found: ${missing}")
endforeach()

if(POSTRIDER_BUILD_PROGRAM)
  list(APPEND postrider_missing ${postrider_missing_for_APP})
  postrider_find_libraries(postrider_missing cli11)
endif()

if(postrider_missing)
  postrider_describe_libraries(missing ${postrider_missing})
  if(NOT POSTRIDER_HAS_APP AND NOT POSTRIDER_BUILD_PROGRAM)
    string(APPEND missing ". Needed only for an App, and ${postrider_why_no_APP}")
  endif()
  message(FATAL_ERROR "Libraries not found: ${missing}.\n"
                      "Install them, or add their folders to CMAKE_PREFIX_PATH. On Debian, "
                      "`scripts/install-deps run build` installs them. For other systems, "
                      "scripts/packages/conda.yml lists the packages of conda-forge.")
endif()

set(POSTRIDER_HAS_EXAMPLES OFF)
set(postrider_why_no_EXAMPLES "switched off")
if(POSTRIDER_BUILD_EXAMPLES AND NOT POSTRIDER_HAS_RELAY)
  set(postrider_why_no_EXAMPLES "they need the relay")
elseif(POSTRIDER_BUILD_EXAMPLES)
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
  include("${CMAKE_ROOT}/Modules/GoogleTest.cmake")
  # Only the tests of <postrider/pqxx.hpp>, a header-only adapter, need libpqxx.
  postrider_locate_library(target pqxx)
  if(target)
    postrider_is_usable(has_pqxx ${target} pqxx/connection "pqxx::connection()")
    if(has_pqxx)
      postrider_find_linked_library(pqxx GLOBAL)
    endif()
  endif()
endif()

# postrider_print_summary()
#
# Says at the end of a configure run what will be built, and why the rest will not.
function(postrider_print_summary)
  message(STATUS "Postrider ${PROJECT_VERSION}, ${CMAKE_BUILD_TYPE}, "
                 "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}")
  foreach(name IN ITEMS POSTGRES MARIADB SQLITE KAFKA NATS REDIS RABBITMQ HTTP RELAY APP EXAMPLES TESTS)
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
