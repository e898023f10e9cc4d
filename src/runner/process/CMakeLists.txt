# C++ handlers in child processes, forked by a process that does nothing else.
if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  return()
endif()
postrider_library(runner_process
  SOURCES
    child.hpp child.cpp
    frames.hpp frames.cpp
    process_runner.hpp process_runner.cpp
    zygote.hpp zygote.cpp
  DEPENDS base runner_common values
  PRIVATE_DEPENDS Threads::Threads)
