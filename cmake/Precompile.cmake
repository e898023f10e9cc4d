# Precompiled headers that survive an upgrade of the system.
#
# A package manager gives a new header the old time of its package, so the build tool misses the
# change. Clang then refuses the precompiled header, and g++ goes on with the old declarations. But
# replacing a file does change the time of its folder. So each precompiled header includes a
# fingerprint of the compiler and of the headers, which is computed again when one of their folders
# has changed. Only a new fingerprint compiles anything, and ccache sees it as different code.

# postrider_precompile_headers(<target> <header>...)
#
# Like target_precompile_headers, for headers in angle brackets.
function(postrider_precompile_headers target)
  if(CMAKE_DISABLE_PRECOMPILE_HEADERS)
    return()
  endif()
  set(stem "${CMAKE_CURRENT_BINARY_DIR}/fingerprints/$<CONFIG>/${target}")
  list(TRANSFORM ARGN REPLACE ".+" "#include \\0\n" OUTPUT_VARIABLE lines)
  list(JOIN lines "" lines)
  file(GENERATE OUTPUT "${stem}.cpp" CONTENT "${lines}")

  # The target's own command, as far as it decides which headers are read.
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  set(options "SHELL:${CMAKE_CXX_COMPILER_ARG1} ${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}"
              ${CMAKE_CXX23_STANDARD_COMPILE_OPTION})
  if(CMAKE_SYSROOT)
    list(APPEND options "--sysroot=${CMAKE_SYSROOT}")
  endif()
  if(CMAKE_CXX_COMPILER_TARGET AND CMAKE_CXX_COMPILE_OPTIONS_TARGET)
    list(APPEND options "${CMAKE_CXX_COMPILE_OPTIONS_TARGET}${CMAKE_CXX_COMPILER_TARGET}")
  endif()
  file(GENERATE OUTPUT "${stem}.cmake" CONTENT "
set(compiler [==[$<TARGET_PROPERTY:CXX_COMPILER_LAUNCHER>;${CMAKE_CXX_COMPILER}]==])
set(options [==[${options};$<TARGET_PROPERTY:COMPILE_OPTIONS>]==])
set(definitions [==[$<TARGET_PROPERTY:COMPILE_DEFINITIONS>]==])
set(includes [==[$<TARGET_PROPERTY:INCLUDE_DIRECTORIES>]==])
set(own_headers [==[${PROJECT_SOURCE_DIR}/include]==])
" CONDITION "$<COMPILE_LANGUAGE:CXX>" TARGET ${target})

  set(script "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/fingerprint_script.cmake")
  add_custom_command(OUTPUT "${stem}.hpp"
    COMMAND "${CMAKE_COMMAND}" "-DSTEM=${stem}" -P "${script}"
    DEPENDS "${script}" "${stem}.cmake" "${stem}.cpp"
    DEPFILE "${stem}.d"
    COMMENT "Checking the system's headers for ${target}"
    VERBATIM)
  target_sources(${target} PRIVATE "${stem}.hpp")
  target_precompile_headers(${target} PRIVATE "${stem}.hpp" ${ARGN})
endfunction()
