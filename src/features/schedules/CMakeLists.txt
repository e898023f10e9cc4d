# `schedule`.
postrider_feature(schedules
  SOURCES
    commands.hpp commands.cpp
    schedule.cpp
    schedule_view.hpp schedule_view.cpp)
