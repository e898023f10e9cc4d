# `job` and `queue`.
postrider_feature(jobs
  USES events
  SOURCES
    backlog.cpp
    commands.hpp commands.cpp
    job.cpp
    job_batches.hpp job_batches.cpp
    job_bulk.cpp
    job_causes.hpp job_causes.cpp
    job_detail_view.cpp
    job_enqueue.cpp
    job_list.hpp job_list.cpp
    job_result.cpp
    job_search.hpp job_search.cpp
    job_view.hpp job_view.cpp
    owed_jobs.hpp owed_jobs.cpp
    queue.cpp
    route_reruns.hpp route_reruns.cpp
  SQL sql/job_backlog.sql sql/job_changes.sql sql/job_search.sql sql/owed_jobs.sql)
