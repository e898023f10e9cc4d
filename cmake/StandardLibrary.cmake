# Clang takes the standard library of the distribution's GCC, which can be much older than the g++ in
# PATH. Our own builds then use the library of that g++, through the flag `postrider_library_flag`.
# A parent project chooses the flags for all its code, so it is told which one to add.

function(postrider_has_current_library result)
  set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
  try_compile(${result} SOURCE_FROM_CONTENT library.cpp
              "#include <version>\nstatic_assert(__cpp_lib_containers_ranges > 0);" NO_CACHE)
  return(PROPAGATE ${result})
endfunction()

set(postrider_library_flag "")
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  return()
endif()

postrider_has_current_library(postrider_library_is_current)
if(NOT postrider_library_is_current AND PROJECT_IS_TOP_LEVEL AND NOT CMAKE_CROSSCOMPILING)
  execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE postrider_libgcc ERROR_QUIET)
  cmake_path(GET postrider_libgcc PARENT_PATH postrider_gcc_folder)
  set(postrider_library_flag "--gcc-install-dir=${postrider_gcc_folder}")
  string(APPEND CMAKE_CXX_FLAGS " \"${postrider_library_flag}\"")
  postrider_has_current_library(postrider_library_is_current)
endif()
if(NOT postrider_library_is_current)
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} uses a C++ standard library that is too old for Postrider. "
                      "Install GCC 16, and add --gcc-install-dir=FOLDER to CMAKE_CXX_FLAGS, with the "
                      "folder that its `g++ -print-libgcc-file-name` shows.")
endif()
