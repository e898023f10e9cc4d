postrider_subject(housekeeping
  SOURCES
    housekeeping_plan.hpp housekeeping_plan.cpp
    purge_plan.hpp purge_plan.cpp)
