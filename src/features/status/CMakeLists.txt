# `status`, `check`, `doctor`, `top` and `serve`, with the alerts and the dashboard's overview.
postrider_feature(status
  USES access adoption config events housekeeping jobs routes schedules
  SOURCES
    backlog_watch.hpp backlog_watch.cpp
    backlogs.hpp backlogs.cpp
    check.cpp
    commands.hpp commands.cpp
    doctor.cpp
    overview.hpp overview.cpp
    serve.cpp
    status.cpp
    status_view.hpp status_view.cpp
    stored_failures.hpp stored_failures.cpp
    top.cpp
  SQL sql/service_failures.sql)
