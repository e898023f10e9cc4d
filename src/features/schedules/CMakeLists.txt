# `schedule`.
postrider_feature(schedules
  SOURCES
    backlog.cpp
    commands.hpp commands.cpp
    schedule.cpp
    schedule_view.hpp schedule_view.cpp
  SQL sql/schedule_backlog.sql)
