# What shortens the build of the libraries, without changing their code. Most of the time of a unit
# goes into parsing the same headers and instantiating their templates.

include("${CMAKE_CURRENT_LIST_DIR}/Precompile.cmake")

# A ten-line change should not cost a full build after switching branches and back.
if(PROJECT_IS_TOP_LEVEL AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
  find_program(POSTRIDER_CCACHE ccache)
  mark_as_advanced(POSTRIDER_CCACHE)
  if(POSTRIDER_CCACHE)
    set(CMAKE_CXX_COMPILER_LAUNCHER "${POSTRIDER_CCACHE}")
    set(CMAKE_C_COMPILER_LAUNCHER "${POSTRIDER_CCACHE}")
  endif()
endif()

# A unity file takes the compiler up to 2 GiB, so a machine with many cores and little memory would
# run out of it.
cmake_host_system_information(RESULT postrider_memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
cmake_host_system_information(RESULT postrider_cores QUERY NUMBER_OF_LOGICAL_CORES)
math(EXPR postrider_compilers "(${postrider_memory_mib} + 512) / 2048")
if(postrider_compilers LESS 1)
  set(postrider_compilers 1)
elseif(postrider_compilers GREATER postrider_cores)
  set(postrider_compilers ${postrider_cores})
endif()
if(PROJECT_IS_TOP_LEVEL AND CMAKE_UNITY_BUILD)
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS compilers=${postrider_compilers})
  set(CMAKE_JOB_POOL_COMPILE compilers)
endif()

# Tools that read the compiler's command understand neither g++'s parameters nor its precompiled
# headers. Builds for them do without unity files.
set(postrider_tune_compiler ${CMAKE_UNITY_BUILD})
if(CMAKE_CXX_CLANG_TIDY OR CMAKE_CXX_INCLUDE_WHAT_YOU_USE)
  set(postrider_tune_compiler OFF)
endif()

# g++ saves a tenth of its time if it collects garbage less often, which takes a quarter more memory.
if(postrider_tune_compiler AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU"
   AND postrider_compilers EQUAL postrider_cores)
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:--param=ggc-min-heapsize=1048576>)
endif()

# A parent project may change the flags of single libraries. g++ then reads the headers as text, but
# Clang would fail. A parent's compiler cache would no longer store our objects.
set(postrider_precompile ${postrider_tune_compiler})
if(NOT PROJECT_IS_TOP_LEVEL
   AND (CMAKE_CXX_COMPILER_LAUNCHER OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU"))
  set(postrider_precompile OFF)
endif()

# postrider_precompile_for(<target> <level> <dependency>...)
#
# Gives a library the precompiled header that it shares with all libraries of its level of
# optimisation that use the same of fmt and nlohmann/json. The preset `lint` has none, so it finds
# includes that are missing.
function(postrider_precompile_for target level)
  if(NOT postrider_precompile OR CMAKE_DISABLE_PRECOMPILE_HEADERS)
    return()
  endif()
  set(kind standard)
  set(libraries "")
  set(headers
      <algorithm> <array> <atomic> <charconv> <chrono> <condition_variable> <deque> <filesystem>
      <functional> <map> <memory> <mutex> <optional> <set> <span> <string> <thread> <unordered_map>
      <variant> <vector>)
  if(postrider_dep_fmt IN_LIST ARGN)
    set(kind fmt)
    list(APPEND libraries postrider_dep_fmt)
    list(APPEND headers <fmt/format.h>)
    if(postrider_dep_json IN_LIST ARGN)
      set(kind json)
      list(APPEND libraries postrider_dep_json)
      list(APPEND headers <nlohmann/json.hpp>)
    endif()
  endif()

  set(shared postrider_precompiled_${kind})
  if(level AND (CMAKE_CONFIGURATION_TYPES OR CMAKE_BUILD_TYPE MATCHES "^(Release|RelWithDebInfo)$"))
    string(APPEND shared ${level})
  endif()
  if(NOT TARGET ${shared})
    set(source "${PROJECT_BINARY_DIR}/precompiled/empty.cpp")
    file(CONFIGURE OUTPUT "${source}" CONTENT "")
    add_library(${shared} OBJECT EXCLUDE_FROM_ALL "${source}")
    postrider_library_flags(${shared} "${level}")
    target_link_libraries(${shared} PRIVATE ${libraries})
    postrider_precompile_headers(${shared} ${headers})
    set_target_properties(${shared} PROPERTIES UNITY_BUILD OFF)
    # Without the timestamp, ccache can reuse the header in another build folder.
    target_compile_options(${shared} PRIVATE -pthread
                           "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
  endif()
  target_precompile_headers(${target} REUSE_FROM ${shared})
  # Some dependencies bring -pthread, about which the header and its users must agree.
  target_compile_options(${target} PRIVATE -pthread -Wno-error=invalid-pch)
endfunction()
