# `schedule`.
postrider_feature(schedules
  USES jobs
  SOURCES
    backlog.cpp
    commands.hpp commands.cpp
    job_schedule_commands.cpp
    schedule.cpp
    schedule_list.cpp
    schedule_view.hpp schedule_view.cpp
  SQL sql/schedule_backlog.sql)
