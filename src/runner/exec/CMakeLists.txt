# A command per job, in any language.
if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  return()
endif()
postrider_library(runner_exec
  OPTIMIZE -Og
  SOURCES
    error_message.hpp error_message.cpp
    exec_runner.cpp
    exec_verdict.hpp exec_verdict.cpp
    result_line.hpp result_line.cpp
  DEPENDS base values runner_common
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json Threads::Threads)
