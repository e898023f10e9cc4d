postrider_subject(jobs
  USES failure
  SOURCES
    database_watch.hpp database_watch.cpp
    job_expiry.hpp
    job_hooks.hpp job_hooks.cpp
    job_isolation.hpp job_isolation.cpp
    job_keeper.hpp job_keeper.cpp
    job_notices.hpp job_notices.cpp
    job_route.hpp job_route.cpp
    job_verdict.hpp job_verdict.cpp
    keeper_steps.hpp
    locked_rows.hpp
    schedule_plan.hpp schedule_plan.cpp)
