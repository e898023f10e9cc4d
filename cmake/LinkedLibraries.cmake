# Third-party libraries. This file is the only place that knows how they are found. Our own build reads
# it, and so does the build of an application, which gets it beside postriderConfig.cmake.
#
# A library is the first of these that exists: a target of the project that uses Postrider, a CMake
# package, and a pkg-config module.
#
# The columns: name; CMake packages, with `>=` before a minimum version; their targets; the pkg-config
# module, or the flag that stands for it in our .pc files, or `-`; the Debian package. Commas separate
# alternatives, such as the names that Conan and vcpkg give.
set(postrider_linked_libraries
    "fmt        fmt            fmt::fmt,fmt::fmt-header-only fmt       libfmt-dev"
    "openssl    OpenSSL        OpenSSL::SSL           openssl          libssl-dev"
    "threads    Threads        Threads::Threads       -pthread         libc6-dev"
    "absl       absl           absl::time             absl_time        libabsl-dev"
    "spdlog     spdlog         spdlog::spdlog         spdlog           libspdlog-dev"
    "toml       tomlplusplus   tomlplusplus::tomlplusplus tomlplusplus libtomlplusplus-dev"
    "prometheus prometheus-cpp prometheus-cpp::core   prometheus-cpp-core prometheus-cpp-dev"
    "libpq      PostgreSQL     PostgreSQL::PostgreSQL libpq            libpq-dev"
    "libmariadb mariadb-connector-c,unofficial-libmariadb
                mariadb-connector-c::mariadb-connector-c,unofficial::libmariadb
                                                      libmariadb       libmariadb-dev"
    "sqlite3    unofficial-sqlite3,SQLite3
                SQLite3::SQLite3,SQLite::SQLite3,unofficial::sqlite3::sqlite3,sqlite3
                                                      sqlite3          libsqlite3-dev"
    "rdkafka    RdKafka        RdKafka::rdkafka       rdkafka          librdkafka-dev"
    "libnats    cnats          cnats::nats,cnats::nats_static libnats  libnats-dev"
    "hiredis    hiredis        hiredis::hiredis       hiredis          libhiredis-dev"
    "rabbitmq   rabbitmq-c     rabbitmq::rabbitmq,rabbitmq::rabbitmq-static
                                                      librabbitmq      librabbitmq-dev"
    "idn2       libidn2        libidn2::libidn2       libidn2          libidn2-dev"
    "curl       CURL           CURL::libcurl          libcurl          libcurl4-openssl-dev"
    # Only our own build needs the following.
    "json       nlohmann_json  nlohmann_json::nlohmann_json nlohmann_json nlohmann-json3-dev"
    "utfcpp     utf8cpp        utf8cpp::utf8cpp,utf8cpp,utf8::cpp -    libutfcpp-dev"
    "boost      Boost>=1.74    Boost::headers         -                libboost-dev"
    "cli11      CLI11          CLI11::CLI11           CLI11            libcli11-dev"
    "pqxx       libpqxx        libpqxx::pqxx          libpqxx          libpqxx-dev")

# An application may have older policies, with which CMake would look for its former module for Boost.
cmake_policy(SET CMP0167 NEW)

# postrider_linked_library(<name> <prefix>)
#
# Sets <prefix>_{packages,targets,pkg_config,debian} to the row of the table, and <prefix>_module to
# what messages call the library.
function(postrider_linked_library name prefix)
  set(row ${postrider_linked_libraries})
  list(FILTER row INCLUDE REGEX "^${name} ")
  if(NOT row)
    message(FATAL_ERROR "The table in LinkedLibraries.cmake has no row for '${name}'; add one.")
  endif()
  string(REGEX MATCHALL "[^ \n]+" cells "${row}")
  list(POP_FRONT cells name packages targets pkg_config debian)
  string(REGEX REPLACE "^-.*" "${packages}" module "${pkg_config}")
  foreach(cell IN ITEMS packages targets pkg_config debian module)
    string(REPLACE "," ";" value "${${cell}}")
    set(${prefix}_${cell} "${value}" PARENT_SCOPE)
  endforeach()
endfunction()

# Sets <out> to the first of the targets that is a library. A target `sqlite3` may also be the shell.
function(postrider_first_library out)
  set(${out} "" PARENT_SCOPE)
  foreach(target IN LISTS ARGN)
    if(TARGET ${target})
      get_target_property(type ${target} TYPE)
      if(type MATCHES "_LIBRARY$")
        get_target_property(aliased ${target} ALIASED_TARGET)
        if(aliased) # try_compile does not know aliases.
          set(target ${aliased})
        endif()
        set(${out} ${target} PARENT_SCOPE)
        return()
      endif()
    endif()
  endforeach()
endfunction()

# Sets <out> to the library's own target, or to nothing if the library is missing.
function(postrider_locate_library out name)
  # Packages set variables with common names, such as `name`.
  set(postrider_out ${out})
  set(postrider_prefix POSTRIDER_${name})
  postrider_linked_library(${name} postrider_row)
  postrider_first_library(postrider_target ${postrider_row_targets})
  foreach(package IN LISTS postrider_row_packages)
    if(NOT postrider_target)
      string(REPLACE ">=" ";" package "${package}")
      # A distribution may drop the static library that these packages name, as Debian 12 does for
      # NATS, and loading them is then a fatal error. So the system's copy comes from pkg-config.
      if(package MATCHES "^(cnats|hiredis|rabbitmq-c|RdKafka)$")
        list(APPEND package NO_CMAKE_SYSTEM_PATH NO_SYSTEM_ENVIRONMENT_PATH)
        list(APPEND CMAKE_IGNORE_PREFIX_PATH /usr) # for those who have it in CMAKE_PREFIX_PATH
      endif()
      find_package(${package} QUIET)
      postrider_first_library(postrider_target ${postrider_row_targets})
    endif()
  endforeach()
  if(NOT postrider_target AND NOT postrider_row_pkg_config MATCHES "^-")
    find_package(PkgConfig QUIET)
    if(PkgConfig_FOUND)
      pkg_check_modules(${postrider_prefix} QUIET IMPORTED_TARGET ${postrider_row_pkg_config})
      postrider_first_library(postrider_target PkgConfig::${postrider_prefix})
    endif()
  endif()
  # Boost's headers often come without any package, as in conda-forge's libboost-headers.
  if(NOT postrider_target AND postrider_row_module MATCHES "^Boost"
     AND NOT Boost_CONSIDERED_VERSIONS AND NOT CMAKE_DISABLE_FIND_PACKAGE_Boost)
    find_path(Boost_INCLUDE_DIR boost/version.hpp HINTS ${Boost_ROOT} ${BOOST_ROOT}
              PATH_SUFFIXES include)
    if(Boost_INCLUDE_DIR)
      set(postrider_target postrider_boost_headers)
      add_library(${postrider_target} INTERFACE IMPORTED)
      target_include_directories(${postrider_target} INTERFACE "${Boost_INCLUDE_DIR}")
    endif()
  endif()
  # So do those of conda-forge's utfcpp. Other libraries have a utf8.h too.
  if(NOT postrider_target AND postrider_row_module STREQUAL "utf8cpp")
    find_path(POSTRIDER_UTFCPP_INCLUDE_DIR utf8/unchecked.h PATH_SUFFIXES utf8cpp)
    if(POSTRIDER_UTFCPP_INCLUDE_DIR)
      set(postrider_target postrider_utfcpp_headers)
      add_library(${postrider_target} INTERFACE IMPORTED)
      target_include_directories(${postrider_target} INTERFACE "${POSTRIDER_UTFCPP_INCLUDE_DIR}")
    endif()
  endif()
  set(${postrider_out} "${postrider_target}" PARENT_SCOPE)
endfunction()

# postrider_find_linked_library(<name> [GLOBAL])
#
# Makes the target postrider_dep_<name>. Where the library is missing there is no such target.
#
#   postrider_find_linked_library(sqlite3)
function(postrider_find_linked_library name)
  if(TARGET postrider_dep_${name})
    return()
  endif()
  postrider_locate_library(target ${name})
  if(target)
    # Imported, so that its headers are system headers and our warnings do not apply to them.
    add_library(postrider_dep_${name} INTERFACE IMPORTED ${ARGN})
    target_link_libraries(postrider_dep_${name} INTERFACE ${target})
  endif()
endfunction()

# Sets <out> to the paths of those of the headers that a found library has.
function(postrider_headers_of out name)
  get_target_property(target postrider_dep_${name} INTERFACE_LINK_LIBRARIES)
  get_property(folders TARGET ${target} PROPERTY INTERFACE_INCLUDE_DIRECTORIES)
  list(TRANSFORM folders REPLACE "^[$]<.*:|>+$" "") # such as $<BUILD_INTERFACE:folder>
  if(NOT folders AND target MATCHES "^PkgConfig::")
    set(folders "${POSTRIDER_${name}_INCLUDEDIR}") # pkg-config omits the system's folder.
  endif()
  set(paths "")
  foreach(folder IN LISTS folders)
    foreach(header IN LISTS ARGN)
      if(EXISTS "${folder}/${header}")
        list(APPEND paths "${folder}/${header}")
      endif()
    endforeach()
  endforeach()
  set(${out} "${paths}" PARENT_SCOPE)
endfunction()

# postrider_version_of(<out> <name> <macro> <header>...)
#
# Sets <out> to the number that the headers define as <macro>, or to 0. A parent project's own target
# states its version nowhere else.
function(postrider_version_of out name macro)
  set(${out} 0 PARENT_SCOPE)
  postrider_headers_of(paths ${name} ${ARGN})
  foreach(path IN LISTS paths)
    file(STRINGS "${path}" line REGEX "^#define ${macro} [0-9]+")
    if(line MATCHES " ([0-9]+)")
      set(${out} ${CMAKE_MATCH_1} PARENT_SCOPE)
      return()
    endif()
  endforeach()
endfunction()

# Sets <out> to the major version of fmt, which is in the name of each of its symbols, or to 0.
function(postrider_fmt_major out)
  postrider_version_of(version fmt FMT_VERSION fmt/base.h fmt/core.h)
  math(EXPR major "${version} / 10000")
  set(${out} ${major} PARENT_SCOPE)
endfunction()

# Sets <out> to the libraries as a message names them.
function(postrider_describe_libraries out)
  set(described "")
  foreach(name IN LISTS ARGN)
    postrider_linked_library(${name} row)
    list(APPEND described "${row_module} (Debian: ${row_debian})")
  endforeach()
  list(JOIN described ", " described)
  set(${out} "${described}" PARENT_SCOPE)
endfunction()
