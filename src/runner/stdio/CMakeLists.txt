# A long-lived handler process in any language, behind a pair of pipes.
if(NOT CMAKE_SYSTEM_NAME STREQUAL "Linux")
  return()
endif()
postrider_library(runner_stdio
  SOURCES
    conversation.hpp conversation.cpp
    frame_splitter.hpp frame_splitter.cpp
    handler_frames.hpp handler_frames.cpp
    handler_link.hpp handler_link.cpp
    stdio_runner.hpp stdio_runner.cpp
  DEPENDS base values runner_common
  PRIVATE_DEPENDS postrider_dep_fmt postrider_dep_json Threads::Threads)
