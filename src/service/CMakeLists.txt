# Background work as step functions, and the threads that run it.
postrider_library(service
  SOURCES
    executor.hpp executor.cpp
    runner.hpp runner.cpp
    service.hpp service.cpp
    step_limit.hpp step_limit.cpp
  DEPENDS base
  PRIVATE_DEPENDS Threads::Threads)
