# Child processes: started, supervised, and gone with all that they have started.
if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  return()
endif()
postrider_library(runner_common
  SOURCES
    http_runner.hpp
    handler_process.hpp handler_process.cpp
    marked_processes.hpp marked_processes.cpp
    oom_watch.hpp oom_watch.cpp
    orphan_guard.hpp orphan_guard.cpp
    process.hpp process.cpp
    process_supervisor.hpp process_supervisor.cpp
    system_calls.hpp
    text_ring.hpp
  DEPENDS base
  PRIVATE_DEPENDS postrider_dep_fmt Threads::Threads)
