# `status`, `check`, `doctor`, `top`, `dashboard` and `serve`, with the alerts and the data of the
# dashboard's overview and charts.
postrider_feature(status
  USES access adoption config events jobs routes schedules schema
  SOURCES
    advice.hpp advice.cpp
    backlogs.hpp backlogs.cpp
    check.cpp
    commands.hpp commands.cpp
    dashboard.cpp
    doctor.cpp
    gathered_reads.hpp gathered_reads.cpp
    overview.hpp overview.cpp
    problem_view.hpp problem_view.cpp
    queue_history.cpp
    sampling.hpp sampling.cpp
    serve.cpp
    sibling_stores.hpp sibling_stores.cpp
    status.cpp
    status_view.hpp status_view.cpp
    store_health.hpp store_health.cpp
    stored_failures.hpp stored_failures.cpp
    top.cpp
  SQL sql/lock_waits.sql sql/problems.sql sql/read_only.sql sql/queue_history.sql)
