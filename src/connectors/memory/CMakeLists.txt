# Part of the installed test kit.
postrider_library(publisher_memory
  SOURCES
    flaky_publisher.cpp
    memory_publisher.cpp
  DEPENDS base values)
