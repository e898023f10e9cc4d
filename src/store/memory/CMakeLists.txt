# Part of the installed test kit.
postrider_library(store_memory
  OPTIMIZE -O1
  SOURCES
    memory_database.hpp memory_database.cpp
    memory_events.hpp memory_events.cpp
    memory_job_operations.cpp
    memory_job_store.cpp
    memory_lane.hpp memory_lane.cpp
    memory_listing.hpp memory_listing.cpp
    memory_operations.cpp
    memory_purger.cpp
    memory_schedule_store.cpp
    memory_store.cpp
    memory_target_store.cpp
  DEPENDS base values store_common)
