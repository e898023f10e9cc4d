# What every target of ours is compiled with. The rest (optimisation, sanitizers, warnings as
# errors) is chosen by a preset: see CMakePresets.json.

set(POSTRIDER_SANITIZE "" CACHE STRING "Sanitizers, for example address,undefined or thread")
set(POSTRIDER_OPTIMIZE_ONLY "" CACHE STRING
    "The libraries that a release build optimises, for example core;engine. Empty means all.")

# Some hundred test programs are linked again after each change of a library.
if(PROJECT_IS_TOP_LEVEL)
  include(CheckLinkerFlag)
  if(NOT POSTRIDER_HAS_MOLD)
    unset(POSTRIDER_HAS_MOLD CACHE) # `make test` installs it after `make demo` has configured.
  endif()
  check_linker_flag(CXX -fuse-ld=mold POSTRIDER_HAS_MOLD)
endif()

# clang compiles the code of tests/ in half the time of g++. CMake knows one compiler for each build,
# so a launcher swaps it. The examples stay with g++, which thus still sees the templates of the
# public headers. The two compilers' sanitizers do not mix. -DPOSTRIDER_TEST_CLANG=OFF leaves the
# tests to g++.
if(POSTRIDER_BUILD_TESTS AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT POSTRIDER_SANITIZE
   AND NOT CMAKE_CROSSCOMPILING AND NOT DEFINED CACHE{POSTRIDER_TEST_CLANG})
  find_program(POSTRIDER_TEST_CLANG clang++-22 NO_CACHE)
endif()

# Directory-wide and not per target: a program in which only some objects are instrumented reports
# nonsense.
if(POSTRIDER_SANITIZE)
  add_compile_options(-fsanitize=${POSTRIDER_SANITIZE} -fno-sanitize-recover=all
                      -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${POSTRIDER_SANITIZE})
endif()

# postrider_compile_flags(<target>)
#
# Warnings, and source paths in assertions that do not depend on where the tree was checked out:
# "src/core/relay/relay_core.cpp", in headers as well, although these are found through include_roots
# (see Targets.cmake). The compilers prefer the longer of two matching prefixes.
#
#   postrider_compile_flags(postrider_core)
function(postrider_compile_flags target)
  target_compile_options(
    ${target}
    PRIVATE -Wall -Wextra -Wpedantic -Wconversion
            # In a unity build a local name would shadow the constants of unrelated files, and g++
            # takes each source for a header, in which an unnamed namespace would be a mistake.
            $<$<NOT:$<BOOL:${CMAKE_UNITY_BUILD}>>:-Wshadow>
            $<$<AND:$<BOOL:${CMAKE_UNITY_BUILD}>,$<CXX_COMPILER_ID:GNU>>:-Wshadow=local
              -Wno-subobject-linkage>
            # The analysis of the annotated Mutex (base/mutex.hpp) exists in Clang only.
            $<$<CXX_COMPILER_ID:Clang>:-Wthread-safety>
            $<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions> # base/try.hpp uses __COUNTER__.
            "-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
  file(RELATIVE_PATH folder "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}")
  if(POSTRIDER_TEST_CLANG AND folder MATCHES "^tests/")
    set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER
                 "${PROJECT_SOURCE_DIR}/cmake/clang-for-tests" "${POSTRIDER_TEST_CLANG}"
                 "${CMAKE_CXX_COMPILER}" ${CMAKE_CXX_COMPILER_LAUNCHER})
  endif()
endfunction()

# postrider_optimize_less(<target> <level>)
#
# Lowers the optimisation of a release build, for code that does not run for each event or job. -Og
# compiles as quickly as -O0 and keeps _FORTIFY_SOURCE working. -O1 is for code that loops a lot.
# The linker keeps the first copy of each template, so a program that needs speed lists its hot
# libraries first: see src/program/CMakeLists.txt.
#
#   postrider_optimize_less(postrider_cli -Og)
function(postrider_optimize_less target level)
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release,RelWithDebInfo>:${level}>)
endfunction()

# postrider_harden(<target>)
#
# For what is shipped: makes a memory error end the process instead of serving an attacker.
function(postrider_harden target)
  target_compile_options(${target} PRIVATE -fstack-protector-strong)
  if(APPLE)
    return() # Apple's compiler and linker lack the other flags.
  endif()
  target_compile_options(${target} PRIVATE -fstack-clash-protection)
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    target_compile_options(${target} PRIVATE -fcf-protection)
  endif()
  # It needs the optimiser, hides calls from sanitizers, and a distribution may have chosen a level.
  if(CMAKE_BUILD_TYPE MATCHES "Rel" AND NOT POSTRIDER_SANITIZE
     AND NOT CMAKE_CXX_FLAGS MATCHES "_FORTIFY_SOURCE")
    target_compile_options(${target} PRIVATE -U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2)
  endif()
  target_link_options(${target} PRIVATE "LINKER:-z,relro,-z,now,-z,noexecstack")
endfunction()
