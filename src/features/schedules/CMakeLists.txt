# `schedule`, and the firing of job schedules in a worker.
postrider_feature(schedules
  USES jobs
  SOURCES
    backlog.cpp
    commands.hpp commands.cpp
    job_schedule.hpp job_schedule.cpp
    job_schedule_commands.cpp
    job_schedule_table.hpp job_schedule_table.cpp
    job_scheduler.hpp job_scheduler.cpp
    schedule.cpp
    schedule_list.cpp
    schedule_view.hpp schedule_view.cpp
  SQL sql/job_schedules.sql sql/schedule_backlog.sql)
