# Job recovery, schedules and retention in a process that is not the active relay.
postrider_subject(housekeeping
  USES retention session
  SOURCES
    dead_after.hpp dead_after.cpp
    duties.hpp duties.cpp
    findings.hpp findings.cpp
    housekeeping.hpp housekeeping.cpp
    registrations.hpp registrations.cpp)
