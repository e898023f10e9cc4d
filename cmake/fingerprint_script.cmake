# The build step of Precompile.cmake. It writes STEM.hpp with a hash of the compiler's version and of
# the headers that STEM.cpp reads, and STEM.d with the folders of those headers.
cmake_minimum_required(VERSION 4.4)
include("${STEM}.cmake")

set(arguments "")
foreach(option IN LISTS options)
  if(option MATCHES "^SHELL:(.*)")
    separate_arguments(option UNIX_COMMAND "${CMAKE_MATCH_1}")
  endif()
  list(APPEND arguments ${option})
endforeach()
list(TRANSFORM definitions PREPEND -D REGEX .)
list(TRANSFORM includes PREPEND -I REGEX .)
execute_process(COMMAND ${compiler} --version OUTPUT_VARIABLE facts ERROR_QUIET)
execute_process(COMMAND ${compiler} ${arguments} ${definitions} ${includes} -w -M -MT x "${STEM}.cpp"
                OUTPUT_VARIABLE rule COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\\\n" " " rule "${rule}")
separate_arguments(headers UNIX_COMMAND "${rule}")
list(REMOVE_ITEM headers x: "${STEM}.cpp")

set(folders "")
foreach(header IN LISTS headers)
  # The build tool notices changes to our own headers.
  cmake_path(IS_PREFIX own_headers "${header}" is_own)
  if(NOT is_own)
    file(SHA256 "${header}" hash)
    string(APPEND facts "${hash}")
    file(REAL_PATH "${header}" header)
    cmake_path(GET header PARENT_PATH folder)
    list(APPEND folders "${folder}")
  endif()
endforeach()

list(REMOVE_DUPLICATES folders)
set(words "${STEM}.hpp:" ${folders})
list(TRANSFORM words REPLACE "[ #]" "\\\\\\0")
list(JOIN words " " rule)
file(WRITE "${STEM}.d" "${rule}\n")
# A comment would not do, because ccache may compare preprocessed code. An equal file keeps its time.
string(SHA256 fingerprint "${facts}")
file(CONFIGURE OUTPUT "${STEM}.hpp" CONTENT "static_assert(true, \"${fingerprint}\");\n")
