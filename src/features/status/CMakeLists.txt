# `status`, `check`, `doctor`, `top`, `dashboard` and `serve`, with the alerts and the data of the
# dashboard's overview and charts.
postrider_feature(status
  USES access adoption config events jobs routes schedules schema
  SOURCES
    backlogs.hpp backlogs.cpp
    check.cpp
    commands.hpp commands.cpp
    dashboard.cpp
    doctor.cpp
    gathered_reads.hpp gathered_reads.cpp
    limit_advice.hpp limit_advice.cpp
    overview.hpp overview.cpp
    queue_history.cpp
    serve.cpp
    sibling_stores.hpp sibling_stores.cpp
    status.cpp
    status_view.hpp status_view.cpp
    store_health.hpp store_health.cpp
    stored_failures.hpp stored_failures.cpp
    top.cpp
  SQL sql/advice.sql sql/lock_waits.sql sql/read_only.sql sql/queue_history.sql)
