# The store in memory, on which the simulator and some tests of the engine run.
postrider_optimized_test_library(store_memory
  SOURCES
    memory_database.hpp memory_database.cpp
    memory_events.hpp memory_events.cpp
    memory_job_store.cpp
    memory_lane.hpp memory_lane.cpp
    memory_purger.cpp
    memory_store.hpp memory_store.cpp
    operator_actions.hpp operator_actions.cpp
  DEPENDS base values store_common)
