# Background work as step functions, and the runner that gives each a thread.
postrider_library(service
  SOURCES
    runner.hpp runner.cpp
    service.hpp service.cpp
  DEPENDS base
  PRIVATE_DEPENDS Threads::Threads)
